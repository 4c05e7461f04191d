package org.quorumsgd.data.table.fit;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.quorumsgd.data.table.column.Feature;
import org.quorumsgd.data.table.scan.Moments;
import org.quorumsgd.data.table.scan.TableScan;
import org.quorumsgd.data.table.select.SelectedColumns;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.Transform;

/** The preprocessing of every model but the table preset: numbers are standardized and categories are one-hot encoded. */
public final class StandardColumns {
    private StandardColumns() {}

    /** Returns the columns with mean 0 and deviation 1, because the true ones are summed while the rows are partitioned. */
    public static List<Column> of(SelectedColumns selected, TableScan scan) {
        List<Column> columns = new ArrayList<>();
        for (int i = 0; i < selected.features().size(); i++) {
            Feature feature = selected.features().get(i);
            if (!feature.kind().hasNumbers()) {
                columns.add(oneHot(feature.name(), scan.categories(i)));
            } else {
                float[] ones = new float[scan.column(i).length()];
                Arrays.fill(ones, 1);
                columns.add(feature.numeric(scan.column(i), new Transform.Standardize(new float[ones.length], ones)));
            }
        }
        return columns;
    }

    private static Column oneHot(String name, List<String> categories) {
        return Column.ofCategories(name, categories, 0, new Transform.OneHot(categories.size()));
    }

    private static Optional<Column> named(List<Column> columns, Column column) {
        return columns.stream()
                .filter(each -> each.name().equals(column.name()))
                .findFirst();
    }

    /**
     * Returns the columns with their means and deviations.
     *
     * @param moments of the values that {@code RecordCoder} writes
     * @param earlier the columns of an earlier model, whose means and deviations are kept where it has any
     */
    public static List<Column> scaled(
            List<Column> columns, RecordHeader header, Moments moments, List<Column> earlier) {
        List<Column> scaled = new ArrayList<>();
        int at = header.length();
        for (Column column : columns) {
            if (column.transform() instanceof Transform.Standardize) {
                float[] mean = new float[column.numbers()];
                float[] deviation = new float[column.numbers()];
                for (int j = 0; j < mean.length; j++) {
                    mean[j] = moments.mean(at + j);
                    deviation[j] = column.minimum()[j] > column.maximum()[j] ? 0 : moments.deviation(at + j);
                }
                named(earlier, column).ifPresent(before -> keep(before.transform(), mean, deviation));
                scaled.add(column.with(new Transform.Standardize(mean, deviation)));
            } else {
                scaled.add(column);
            }
            at += column.numbers();
        }
        return scaled;
    }

    private static void keep(Transform earlier, float[] mean, float[] deviation) {
        if (earlier instanceof Transform.Standardize scaling && scaling.mean().length == mean.length) {
            for (int j = 0; j < mean.length; j++) {
                if (scaling.deviation()[j] != 0) {
                    mean[j] = scaling.mean()[j];
                    deviation[j] = scaling.deviation()[j];
                }
            }
        }
    }
}
