package org.quorumsgd.data.reading;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.commons.compress.archivers.zip.ZipArchiveInputStream;

/** Repacks the XML parts of a workbook for fastexcel, which has no limit on their size and lacks a few forms of the standard. */
final class WorkbookArchive {
    /** The styles of a workbook that has none. */
    private static final String NO_STYLES = "quorum-styles.xml";

    private static final String STYLES_TYPE = "application/vnd.openxmlformats-officedocument.spreadsheetml.styles+xml";
    private static final int MOST_BYTES = 1 << 29;
    private static final Pattern ISO_DATE_CELL = Pattern.compile("(<(?:\\w+:)?c\\s[^<>]{0,200}?\\bt=)[\"']d[\"']");
    private static final Pattern PHONETIC_GUIDE =
            Pattern.compile("<((?:\\w+:)?rPh)\\b[^<>]*><[^<>]*>[^<>]*<[^<>]*></\\1>");
    private static final Pattern END_OF_TYPES = Pattern.compile("</(\\w+:)?Types>");

    /** Only the stored results are read. fastexcel mistakes names in shared formulas for cells, and is slow with array formulas. */
    private static final Pattern FORMULA = Pattern.compile("<((?:\\w+:)?f)(?:\\s[^<>]*)?(?:/>|>[^<]*+</\\1\\s*>)");

    private WorkbookArchive() {}

    static byte[] repacked(InputStream in) throws IOException {
        ZipArchiveInputStream zip = new ZipArchiveInputStream(in, "UTF-8", true, true);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream out = new ZipOutputStream(bytes)) {
            out.setLevel(Deflater.BEST_SPEED);
            int left = MOST_BYTES;
            for (var entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.getName().matches("(?i).*\\.(xml|rels)")
                        && !entry.getName().matches(".*/(pivotCache|externalLinks)/.*")) {
                    byte[] content = zip.readNBytes(left);
                    left -= content.length;
                    if (left == 0) {
                        throw new IOException("it unpacks to more than 512 MiB; save the sheet as CSV");
                    }
                    // This encoding keeps every byte, whatever the part's own encoding is.
                    add(out, entry.getName(), usual(entry.getName(), new String(content, StandardCharsets.ISO_8859_1)));
                }
            }
            add(out, NO_STYLES, "<styleSheet/>");
        }
        return bytes.toByteArray();
    }

    private static String usual(String name, String xml) {
        if (name.equalsIgnoreCase("[Content_Types].xml")) {
            String styles = "<Override PartName='/" + NO_STYLES + "' ContentType='" + STYLES_TYPE + "'/>$0";
            return xml.contains(STYLES_TYPE) ? xml : END_OF_TYPES.matcher(xml).replaceFirst(styles);
        }
        String transitional = FORMULA.matcher(xml)
                .replaceAll("")
                .replace(
                        "http://purl.oclc.org/ooxml/officeDocument/relationships",
                        "http://schemas.openxmlformats.org/officeDocument/2006/relationships");
        return PHONETIC_GUIDE
                .matcher(ISO_DATE_CELL.matcher(transitional).replaceAll("$1'str'"))
                .replaceAll("");
    }

    private static void add(ZipOutputStream out, String name, String xml) throws IOException {
        out.putNextEntry(new ZipEntry(name));
        out.write(xml.getBytes(StandardCharsets.ISO_8859_1));
    }
}
