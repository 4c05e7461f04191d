package org.quorumsgd.data.reading;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class WorkbookTest {
    private static final String OFFICE = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";

    @ParameterizedTest
    @ValueSource(strings = {"DAYS360(A2,A3)", "REVENUE2024", "'US$'!A1", "IF(B1>2,1,0)"})
    void formulasAreReadByTheirStoredResults(String formula) throws IOException {
        String rows = "<row r='1'><c r='A1'><f t='shared' ref='A1:A2' si='0'>" + formula + "</f><v>30</v></c>"
                + "<c r='B1' t='str'><f>C9</f><v>text</v></c><c r='C1'><f>C9</f><v/></c></row>"
                + "<row r='2'><c r='A2'><f t='shared' si='0'/><v>31</v></c>"
                + "<c r='B2' t='b'><f t='array' ref='B2'>C9</f><v>1</v></c></row>";

        assertThat(workbook(rows).rows("Data")).containsExactly(List.of("30", "text", ""), List.of("31", "true"));
    }

    private static Workbook workbook(String rows) throws IOException {
        Map<String, String> parts = Map.of(
                "[Content_Types].xml",
                        "<Types><Override PartName='/xl/workbook.xml' ContentType='application/vnd.openxmlformats-officedocument.spreadsheetml.sheet.main+xml'/></Types>",
                "xl/workbook.xml",
                        "<workbook xmlns:r='" + OFFICE
                                + "'><sheets><sheet name='Data' sheetId='1' r:id='s'/></sheets></workbook>",
                "xl/_rels/workbook.xml.rels",
                        "<Relationships><Relationship Id='s' Type='" + OFFICE
                                + "/worksheet' Target='sheet.xml'/></Relationships>",
                "xl/sheet.xml", "<worksheet><sheetData>" + rows + "</sheetData></worksheet>");
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            for (Map.Entry<String, String> part : parts.entrySet()) {
                zip.putNextEntry(new ZipEntry(part.getKey()));
                zip.write(part.getValue().getBytes(StandardCharsets.UTF_8));
            }
        }
        return new Workbook(new ByteArrayInputStream(bytes.toByteArray()), Set.of());
    }
}
