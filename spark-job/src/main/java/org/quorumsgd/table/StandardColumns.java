package org.quorumsgd.table;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.quorumsgd.features.Column;
import org.quorumsgd.features.Transform;

/** The preprocessing of every model but the table preset: numbers are standardized and categories are one-hot encoded. */
final class StandardColumns {
    private StandardColumns() {}

    /** Returns the columns with mean 0 and deviation 1, because the true ones are summed while the rows are partitioned. */
    static List<Column> of(SelectedColumns selected, TableScan scan) {
        List<Column> columns = new ArrayList<>();
        for (int i = 0; i < selected.features().size(); i++) {
            SelectedColumns.Feature feature = selected.features().get(i);
            if (feature.kind() == SelectedColumns.Kind.TEXT) {
                List<String> categories = scan.categories(i);
                columns.add(new Column(
                        feature.name(),
                        Column.Kind.CATEGORY,
                        1,
                        categories,
                        0,
                        new float[0],
                        new float[0],
                        new Transform.OneHot(categories.size())));
            } else {
                float[] ones = new float[scan.column(i).length()];
                Arrays.fill(ones, 1);
                columns.add(feature.numeric(scan.column(i), new Transform.Standardize(new float[ones.length], ones)));
            }
        }
        return columns;
    }

    /**
     * Returns the columns with their means and deviations.
     *
     * @param moments of the values that {@link RecordCoder} writes
     */
    static List<Column> scaled(List<Column> columns, Moments moments) {
        List<Column> scaled = new ArrayList<>();
        int at = RecordCoder.HEADER;
        for (Column column : columns) {
            if (column.transform() instanceof Transform.Standardize) {
                float[] mean = new float[column.numbers()];
                float[] deviation = new float[column.numbers()];
                for (int j = 0; j < mean.length; j++) {
                    mean[j] = moments.mean(at + j);
                    deviation[j] = column.minimum()[j] > column.maximum()[j] ? 0 : moments.deviation(at + j);
                }
                scaled.add(column.with(new Transform.Standardize(mean, deviation)));
            } else {
                scaled.add(column);
            }
            at += column.numbers();
        }
        return scaled;
    }
}
