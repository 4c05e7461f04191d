package org.quorumsgd.report.page;

import java.util.List;
import org.quorumsgd.run.Column;
import org.quorumsgd.run.RoundsTable;
import org.quorumsgd.run.Row;

/** A row of {@code rounds.csv}, for {@link KeptRounds}. */
public final class TableRound implements KeptRounds.Round {
    /** Every column that holds numbers. */
    public static final List<Column> MEASURES = RoundsTable.SCHEMA.columns().stream()
            .filter(column -> column.type() != Column.Type.STRING)
            .toList();

    private final Row row;
    private final int measured;

    public TableRound(Row row) {
        this.row = row;
        this.measured = (int) MEASURES.stream().filter(row::isMeasured).count();
    }

    public Row row() {
        return row;
    }

    @Override
    public long round() {
        return row.whole(RoundsTable.ROUND);
    }

    @Override
    public double value(int measure) {
        return row.number(MEASURES.get(measure));
    }

    @Override
    public int measured() {
        return measured;
    }
}
