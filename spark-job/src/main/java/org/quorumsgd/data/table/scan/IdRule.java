package org.quorumsgd.data.table.scan;

import org.quorumsgd.data.table.column.StatedKinds;
import org.quorumsgd.data.table.select.SelectedColumns;

/**
 * Decides which categorical columns are <em>ids</em>. A network memorises the labels of a category with few rows if that has weights of its own.
 * In a column with many such rows, only frequent values therefore get weights, and the others only {@link LabelStatistics}.
 */
public record IdRule(SelectedColumns selected, TableScan scan, CodeDetection detection) {
    /** A value of an id needs so many rows for weights of its own. */
    public static final int MANY_ROWS = 200;

    /** A column with no more repeated values is never an id. */
    private static final int FEW_VALUES = 50;

    /** A column is an id if a tenth of its rows have values with fewer rows. */
    private static final int FEW_ROWS = 30;

    /** Bounds the values that get weights, from a column's size alone. With few rows for each value, it is taken for an id. */
    public static long mostWithWeights(long values, long rows, int classes) {
        return Math.min(
                Vocabularies.MOST_CATEGORIES,
                classes <= LabelTargets.MOST && rows < FEW_ROWS * values ? rows / MANY_ROWS : values);
    }

    public boolean isStated(Slot slot) {
        return stated(slot) == StatedKinds.Kind.ID;
    }

    /** A column that seems to say nothing about the label needs more rows to earn weights. */
    public boolean isId(Slot slot, CountHistogram counts) {
        if (isStated(slot) || !coversAllClasses() || counts.valuesFrom(2) <= FEW_VALUES) {
            return isStated(slot);
        }
        boolean matters = stated(slot).isCategorical() || detection.mayMatter(slot);
        return counts.rowsFrom(matters ? FEW_ROWS : MANY_ROWS)
                < 0.9 * scan.column(slot.feature()).present(slot.element());
    }

    /** Returns whether statistics can stand in for weights. */
    public boolean coversAllClasses() {
        return scan.labels().size() <= LabelTargets.MOST;
    }

    private StatedKinds.Kind stated(Slot slot) {
        return selected.features().get(slot.feature()).stated().of(slot.element());
    }
}
