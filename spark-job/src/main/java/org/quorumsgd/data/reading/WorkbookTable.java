package org.quorumsgd.data.reading;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.data.text.TableLayout;

/** Opens xlsx workbooks. The driver reads them, because a sheet has at most a million rows, and sends the rows to the executors. */
final class WorkbookTable {
    private static final int INSPECTED_ROWS = 500;
    private static final int CELLS_PER_PARTITION = 50_000;

    private WorkbookTable() {}

    static RawTable open(ReadRequest request, SourceFiles files) {
        List<String> notes = new ArrayList<>();
        List<String[]> all = new ArrayList<>();
        TableLayout first = null;
        for (String file : files.names()) {
            String name = new Path(file).getName();
            List<List<String>> rows = rectangle(sheet(request, files, file, notes));
            if (rows.isEmpty()) {
                continue;
            }
            int inspected = Math.min(INSPECTED_ROWS, rows.size());
            TableLayout layout = TableLayout.of(
                    rows.subList(0, inspected),
                    rows.subList(rows.size() - inspected, rows.size()),
                    rows::stream,
                    request.header(),
                    request.knownNames(),
                    request.isScored());
            layout.notes().forEach(note -> notes.add(name + ": " + note));
            first = first == null ? layout : first;
            if (!Set.copyOf(layout.names()).equals(Set.copyOf(first.names()))) {
                throw InvalidInputException.of("Invalid header of " + file + ": " + String.join(", ", layout.names())
                        + " (expected the columns of the first workbook in any order: "
                        + String.join(", ", first.names()) + ")");
            }
            int[] order =
                    first.names().stream().mapToInt(layout.names()::indexOf).toArray();
            rows.stream()
                    .skip(layout.header() && layout.skipped().isEmpty() ? 1 : 0)
                    .filter(row ->
                            TableLayout.filled(row) > 0 && !layout.skipped().contains(row))
                    .forEach(row ->
                            all.add(Arrays.stream(order).mapToObj(row::get).toArray(String[]::new)));
        }
        if (first == null) {
            throw InvalidInputException.of(
                    "Invalid table " + request.path() + ": empty (expected a header, then rows)");
        }
        List<String> names = first.names();
        Function<SparkSession, Dataset<Row>> rows = session -> distributed(session, names, all);
        return new RawTable(
                rows,
                RawTable.Typing.UNTYPED,
                ColumnSurvey.of(rows.apply(request.session()), request.options()),
                "",
                first.header(),
                notes);
    }

    /** Returns the sheet that the option names, or else the one with the most cells. */
    private static List<List<String>> sheet(ReadRequest request, SourceFiles files, String file, List<String> notes) {
        Path path = new Path(file);
        try (InputStream in = files.hadoop().fileSystem(path).open(path)) {
            Workbook workbook = new Workbook(in, request.quirks());
            Optional<String> named = request.options().get("sheet");
            if (named.isPresent() && !workbook.sheets().contains(named.get())) {
                throw InvalidInputException.of("Invalid option sheet: " + named.get() + " (expected a sheet of "
                        + path.getName() + ": " + String.join(", ", workbook.sheets()) + ")");
            }
            List<List<String>> largest = List.of();
            String chosen = "";
            for (String sheet : named.map(List::of).orElse(workbook.sheets())) {
                List<List<String>> rows = workbook.rows(sheet);
                if (cells(rows) > cells(largest)) {
                    largest = rows;
                    chosen = sheet;
                }
            }
            if (named.isEmpty() && workbook.sheets().size() > 1) {
                notes.add(path.getName() + ": the largest sheet, " + chosen
                        + ", is read; the option sheet names another one");
            }
            return largest;
        } catch (IOException e) {
            throw TaskErrors.unreadable("workbook", file, "an xlsx file that can be read", e);
        }
    }

    private static long cells(List<List<String>> rows) {
        return rows.stream().mapToLong(TableLayout::filled).sum();
    }

    /** Removes the empty rows above the table and all empty columns, and gives the rows one length. */
    private static List<List<String>> rectangle(List<List<String>> rows) {
        BitSet used = new BitSet();
        rows.forEach(row -> IntStream.range(0, row.size())
                .filter(i -> !row.get(i).isEmpty())
                .forEach(used::set));
        return rows.stream()
                .dropWhile(row -> TableLayout.filled(row) == 0)
                .map(row -> used.stream()
                        .mapToObj(i -> i < row.size() ? row.get(i) : "")
                        .toList())
                .toList();
    }

    private static Dataset<Row> distributed(SparkSession session, List<String> names, List<String[]> rows) {
        StructType schema = new StructType(names.stream()
                .map(name -> DataTypes.createStructField(name, DataTypes.StringType, true))
                .toArray(StructField[]::new));
        int partitions = (int) (1 + (long) rows.size() * names.size() / CELLS_PER_PARTITION);
        return session.createDataFrame(
                JavaSparkContext.fromSparkContext(session.sparkContext())
                        .parallelize(rows, partitions)
                        .map(cells -> RowFactory.create(Arrays.stream(cells)
                                .map(cell -> cell.isEmpty() ? null : cell)
                                .toArray())),
                schema);
    }
}
