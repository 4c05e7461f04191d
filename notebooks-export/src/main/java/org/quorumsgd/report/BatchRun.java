package org.quorumsgd.report;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.run.BatchTable;
import org.quorumsgd.run.Column;
import org.quorumsgd.run.Row;
import org.quorumsgd.run.TableReader;

/**
 * A run as {@code batch.csv} has it.
 *
 * @param run its directory, below that of the batch
 * @param cell the same for the same configuration and seed in every batch; null in tables of an earlier version
 * @param group the same for runs that differ in their seed only
 * @param reason why it ended before its time, or null
 * @param values of the columns that hold fractions, losses and times, by name; without those that are not measured
 */
public record BatchRun(
        String run,
        @Nullable String cell,
        String group,
        String status,
        @Nullable String reason,
        Map<String, Double> values,
        @Nullable String quorumSha256) {
    private static final String FILE = "batch.csv";
    private static final BatchTable TABLE = new BatchTable(List.of());

    public static boolean isIn(Directory directory) throws IOException {
        return directory.has(FILE);
    }

    /**
     * In the order of the batch.
     *
     * @throws org.quorumsgd.config.InvalidInputException when the table is broken
     */
    public static List<BatchRun> readAll(Directory batch) throws IOException {
        return TableReader.readAll(batch + "/" + FILE, batch.open(FILE), TABLE.schema()).stream()
                .map(BatchRun::of)
                .toList();
    }

    private static BatchRun of(Row row) {
        Map<String, Double> values = new LinkedHashMap<>();
        for (Column column : TABLE.schema().columns()) {
            if (column.type() == Column.Type.DOUBLE && row.isMeasured(column)) {
                values.put(column.name(), row.number(column));
            }
        }
        String group = text(row, "group");
        return new BatchRun(
                String.valueOf(text(row, "run")),
                text(row, "cell"),
                group == null ? "" : group,
                String.valueOf(text(row, "status")),
                text(row, "reason"),
                values,
                text(row, "quorum_sha256"));
    }

    private static @Nullable String text(Row row, String column) {
        return row.isMeasured(TABLE.column(column)) ? row.text(TABLE.column(column)) : null;
    }

    public boolean isDone() {
        return status.equals("done");
    }

    public boolean isWithdrawn() {
        return status.equals(GateVerdict.WITHDRAWN);
    }

    /** Not worth its time beside the others of its night, which is no fault of its own. */
    public boolean isStopped() {
        return status.equals("stopped");
    }
}
