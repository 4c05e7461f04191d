package org.quorumsgd.reading;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import org.apache.commons.compress.archivers.zip.ZipArchiveInputStream;

/** The cells of an xlsx workbook (ECMA-376) as text: numbers as they are stored, dates as in ISO 8601, formulas by their results. */
final class Workbook {
    private static final int MOST_BYTES = 1 << 29;
    private static final int MOST_COLUMNS = 16_384;
    private static final double SECONDS_PER_DAY = 86_400;

    private final Map<String, byte[]> parts = new HashMap<>();
    private final Map<String, String> sheets = new LinkedHashMap<>();
    private final List<String> texts = new ArrayList<>();
    private final List<Boolean> isDateStyle = new ArrayList<>();
    private LocalDateTime dayZero = LocalDateTime.of(1899, 12, 30, 0, 0);

    private interface ElementReader {
        void read(String name, XMLStreamReader element) throws XMLStreamException;
    }

    Workbook(InputStream in) throws IOException {
        ZipArchiveInputStream zip = new ZipArchiveInputStream(in, "UTF-8", true, true);
        int left = MOST_BYTES;
        for (var entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
            if (entry.getName().matches("xl/(_rels/|worksheets/)?[^/]*\\.(xml|rels)")) {
                byte[] content = zip.readNBytes(left);
                left -= content.length;
                if (left == 0) {
                    throw new IOException("it unpacks to more than 512 MiB; save the sheet as CSV");
                }
                parts.put(entry.getName(), content);
            }
        }
        readSheets();
        readStyles();
        each("xl/sharedStrings.xml", (name, element) -> {
            if (name.equals("si")) {
                texts.add(text(element));
            }
        });
        if (sheets.isEmpty()) {
            throw new IOException("it is not an xlsx workbook with a visible sheet, or it has a password");
        }
    }

    private void readSheets() throws IOException {
        Map<String, String> targets = new HashMap<>();
        each(
                "xl/_rels/workbook.xml.rels",
                (name, element) -> targets.put(attribute(element, "Id"), attribute(element, "Target")));
        each("xl/workbook.xml", (name, element) -> {
            if (name.equals("workbookPr") && attribute(element, "date1904").matches("1|true")) {
                dayZero = LocalDateTime.of(1904, 1, 1, 0, 0);
            } else if (name.equals("sheet") && attribute(element, "state").matches("|visible")) {
                String target = targets.getOrDefault(attribute(element, "id"), "");
                sheets.put(attribute(element, "name"), target.startsWith("/") ? target.substring(1) : "xl/" + target);
            }
        });
    }

    /** A date is a number whose format shows a day or a time. The formats below 164 are built in. */
    private void readStyles() throws IOException {
        Map<String, String> formats = new HashMap<>();
        each("xl/styles.xml", (name, element) -> {
            String id = attribute(element, "numFmtId");
            if (name.equals("numFmt")) {
                formats.putIfAbsent(
                        id, attribute(element, "formatCode").replaceAll("\"[^\"]*\"|\\[[^]]*]|[\\\\_*].", ""));
            } else if (name.equals("cellXfs")) {
                isDateStyle.clear(); // the styles before these are not those of cells
            } else if (name.equals("xf")) {
                isDateStyle.add(
                        formats.containsKey(id)
                                ? formats.get(id).matches("(?i).*[dmyh].*")
                                : id.matches("1[4-9]|2[0-27-9]|3[0-6]|4[5-7]|5[0-8]"));
            }
        });
    }

    /** The names of the visible sheets, in their order. */
    List<String> sheets() {
        return List.copyOf(sheets.keySet());
    }

    /** Returns the rows of a sheet. An empty cell is an empty text, and a row ends with its last stored cell. */
    List<List<String>> rows(String sheet) throws IOException {
        List<List<String>> rows = new ArrayList<>();
        each(sheets.getOrDefault(sheet, ""), (name, element) -> {
            if (name.equals("row")) {
                String number = attribute(element, "r");
                do {
                    rows.add(new ArrayList<>());
                } while (number.matches("\\d{1,7}") && rows.size() < Integer.parseInt(number));
            } else if (name.equals("c")) {
                List<String> row = rows.get(rows.size() - 1);
                int column = attribute(element, "r")
                        .chars()
                        .filter(Character::isLetter)
                        .reduce(0, (sum, letter) -> 26 * sum + letter - 'A' + 1);
                while (row.size() < Math.min(column, MOST_COLUMNS) - 1) {
                    row.add("");
                }
                row.add(cell(element));
            }
        });
        return rows;
    }

    private String cell(XMLStreamReader element) throws XMLStreamException {
        String type = attribute(element, "t");
        String style = attribute(element, "s");
        String value = text(element);
        if (value.isEmpty()) {
            return "";
        }
        int styleIndex = style.isEmpty() ? 0 : Integer.parseInt(style);
        return switch (type) {
            case "s" -> texts.get(Integer.parseInt(value));
            case "b" -> String.valueOf(value.equals("1"));
            case "", "n" ->
                styleIndex < isDateStyle.size() && isDateStyle.get(styleIndex)
                        ? date(Double.parseDouble(value))
                        : number(value);
            default -> value;
        };
    }

    /** The added zero keeps 1.234 from being read as a thousand where cells of text have decimal commas. */
    private static String number(String value) {
        return value.matches("-?[1-9]\\d{0,2}\\.\\d{3}") ? value + "0" : value;
    }

    private String date(double days) {
        LocalDateTime time = dayZero.plusSeconds(Math.round(days * SECONDS_PER_DAY));
        if (days < 1) {
            return time.format(DateTimeFormatter.ISO_LOCAL_TIME);
        }
        return time.format(
                time.toLocalTime().equals(LocalTime.MIDNIGHT)
                        ? DateTimeFormatter.ISO_LOCAL_DATE
                        : DateTimeFormatter.ISO_LOCAL_DATE_TIME);
    }

    /** Returns the value or the text within an element, without formulas and phonetic guides. */
    private static String text(XMLStreamReader element) throws XMLStreamException {
        String outer = element.getLocalName();
        StringBuilder text = new StringBuilder();
        boolean isGuide = false;
        while (element.next() != XMLStreamReader.END_ELEMENT
                || !element.getLocalName().equals(outer)) {
            String name = element.isStartElement() ? element.getLocalName() : "";
            isGuide |= name.equals("rPh");
            if (!isGuide && (name.equals("t") || name.equals("v"))) {
                text.append(element.getElementText());
            }
        }
        return text.toString().strip();
    }

    private static String attribute(XMLStreamReader element, String name) {
        return Objects.toString(element.getAttributeValue(null, name), "");
    }

    private void each(String part, ElementReader reader) throws IOException {
        byte[] content = parts.get(part);
        if (content == null) {
            return;
        }
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        try {
            XMLStreamReader xml = factory.createXMLStreamReader(new ByteArrayInputStream(content));
            while (xml.hasNext()) {
                if (xml.next() == XMLStreamReader.START_ELEMENT) {
                    reader.read(xml.getLocalName(), xml);
                }
            }
        } catch (XMLStreamException | IndexOutOfBoundsException | NumberFormatException e) {
            throw new IOException(part + " is damaged");
        }
    }
}
