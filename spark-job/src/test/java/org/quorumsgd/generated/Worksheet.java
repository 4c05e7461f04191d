package org.quorumsgd.generated;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;

/** Writes a table as the one sheet of an xlsx workbook. As in Excel, a time is a number of days with a format, and an empty cell is not stored. */
final class Worksheet {
    private static final int DAYS_UNTIL_1970 = 25_569;
    private static final double SECONDS_PER_DAY = 86_400;
    private static final String TYPE = "application/vnd.openxmlformats-officedocument.spreadsheetml.";
    private static final String RELATIONS = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";

    private Worksheet() {}

    static void write(List<Column> table, Path file) throws IOException {
        Map<String, String> parts = Map.of(
                "[Content_Types].xml",
                "<Types><Override PartName='/xl/workbook.xml' ContentType='" + TYPE + "sheet.main+xml'/>"
                        + "<Override PartName='/xl/styles.xml' ContentType='" + TYPE + "styles+xml'/></Types>",
                "xl/workbook.xml",
                "<workbook xmlns:r='" + RELATIONS
                        + "'><sheets><sheet name='Data' sheetId='1' r:id='s'/></sheets></workbook>",
                "xl/_rels/workbook.xml.rels",
                "<Relationships><Relationship Id='s' Type='" + RELATIONS
                        + "/worksheet' Target='sheet.xml'/></Relationships>",
                "xl/styles.xml",
                "<styleSheet><cellXfs><xf numFmtId='0'/><xf numFmtId='14'/><xf numFmtId='22'/><xf numFmtId='20'/></cellXfs></styleSheet>",
                "xl/sheet.xml",
                sheet(table));
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
            for (Map.Entry<String, String> part : parts.entrySet()) {
                zip.putNextEntry(new ZipEntry(part.getKey()));
                zip.write(part.getValue().getBytes(StandardCharsets.UTF_8));
            }
        }
    }

    private static String sheet(List<Column> table) {
        StringBuilder xml = new StringBuilder("<worksheet><sheetData>");
        for (int row = 1; row <= 1 + table.get(0).values().size(); row++) {
            xml.append("<row r='").append(row).append("'>");
            for (int i = 0; i < table.size(); i++) {
                xml.append(cell(
                        letters(i) + row,
                        row == 1 ? table.get(i).name() : table.get(i).values().get(row - 2)));
            }
            xml.append("</row>");
        }
        return xml.append("</sheetData></worksheet>").toString();
    }

    private static String letters(int column) {
        return (column < 26 ? "" : letters(column / 26 - 1)) + (char) ('A' + column % 26);
    }

    private static String cell(String place, @Nullable Object value) {
        if (value == null) {
            return "";
        } else if (value instanceof String text) {
            return "<c r='" + place + "' t='inlineStr'><is><t>"
                    + text.replace("&", "&amp;").replace("<", "&lt;") + "</t></is></c>";
        } else if (value instanceof Boolean truth) {
            return number(place, "t='b'", truth ? 1 : 0);
        } else if (value instanceof LocalDate date) {
            return number(place, "s='1'", DAYS_UNTIL_1970 + date.toEpochDay());
        } else if (value instanceof Instant time) {
            return number(place, "s='2'", DAYS_UNTIL_1970 + time.getEpochSecond() / SECONDS_PER_DAY);
        } else if (value instanceof LocalTime time) {
            return number(place, "s='3'", time.toSecondOfDay() / SECONDS_PER_DAY);
        }
        return number(place, "s='0'", value);
    }

    private static String number(String place, String attribute, Object value) {
        return "<c r='" + place + "' " + attribute + "><v>" + value + "</v></c>";
    }
}
