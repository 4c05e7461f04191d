package org.quorumsgd.data.table.column;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.unsafe.types.UTF8String;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Problems;
import org.quorumsgd.data.reading.TableReading;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.ExactOffset;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.features.RecordWriter;

/** Turns the feature columns of Spark's rows into records (see {@link Column}). Training and scoring both use it. */
public final class FeatureCoder implements Serializable {
    private static final long serialVersionUID = 1L;

    private final Preprocessing preprocessing;
    private final ColumnKind[] kinds;
    private final Column[] columns;

    private final boolean hasExactOffset;

    /** It is built where it is used, because a column may have millions of categories. */
    private transient volatile @Nullable Prepared prepared;

    private record Prepared(RecordWriter writer, List<Map<UTF8String, Integer>> indices) {}

    /** Makes the coder of new rows. */
    public FeatureCoder(Preprocessing preprocessing, StructType schema) {
        this(
                preprocessing,
                IntStream.range(0, preprocessing.columns().size())
                        .mapToObj(i -> storage(preprocessing, i, schema))
                        .toList());
    }

    public FeatureCoder(Preprocessing preprocessing, List<NumberStorage> storages) {
        this.preprocessing = preprocessing;

        columns = preprocessing.columns().toArray(Column[]::new);

        kinds = new ColumnKind[columns.length];
        Arrays.setAll(kinds, i -> ColumnKind.of(columns[i], storages.get(i)));
        hasExactOffset = ExactOffset.of(preprocessing).isPresent();
    }

    /** Only the sources of derived columns need more than a float. */
    private static NumberStorage storage(Preprocessing preprocessing, int column, StructType schema) {
        return preprocessing.derived().stream().noneMatch(each -> each.sources().contains(column))
                ? NumberStorage.FLOAT
                : TableReading.find(schema, preprocessing.columns().get(column).name())
                        .filter(field -> preprocessing.hasLongCodes(field.name()))
                        .map(field -> NumberStorage.exact(field.dataType()))
                        .orElse(NumberStorage.DOUBLE);
    }

    /** Returns the types in which it reads numbers. With them, a task makes the same coder from its own copy of the model. */
    public List<NumberStorage> storages() {
        return Stream.of(kinds).map(ColumnKind::storage).toList();
    }

    /**
     * Selects the model's columns from new rows, in the types that {@link #record} takes.
     *
     * @throws InvalidInputException if a column is missing or of another kind than in training
     */
    public List<org.apache.spark.sql.Column> select(StructType schema) {
        Problems problems = new Problems();
        List<org.apache.spark.sql.Column> selected = new ArrayList<>();
        for (int i = 0; i < columns.length; i++) {
            Feature feature = new Feature(columns[i].name(), kinds[i]);
            Feature array = new Feature(feature.name(), new ArrayKind(feature.storage()));
            // Version 1 of the preprocessing does not tell a number from an array of one.
            if (kinds[i] instanceof NumberKind && array.fits(schema, new Problems())) {
                selected.add(functions.get(array.kind().select(schema.apply(feature.name())), functions.lit(0)));
            } else if (feature.fits(schema, problems)) {
                selected.add(kinds[i].select(schema.apply(feature.name())));
            }
        }
        problems.throwIfAny();
        if (hasExactOffset) {
            selected.add(ColumnCasts.number(schema.apply(columns[columns.length - 1].name()), "double"));
        }
        return selected;
    }

    /**
     * Returns the record of a row. It is safe to call from several threads.
     *
     * @param first the place in the row of the first of the {@link #select selected} columns
     * @param header how many values to leave free before the record
     * @throws InvalidInputException if an array or a vector has another length than in training
     */
    public float[] record(InternalRow row, int first, int header) {
        Prepared here = prepared;
        if (here == null) {
            here = new Prepared(
                    new RecordWriter(preprocessing),
                    Stream.of(columns).map(FeatureCoder::indices).toList());
            prepared = here;
        }
        return here.writer.record(new SparkRow(row, first, kinds, here.indices), header);
    }

    private static Map<UTF8String, Integer> indices(Column column) {
        Map<UTF8String, Integer> indices = new HashMap<>();
        column.categories().forEach(name -> indices.put(UTF8String.fromString(name), indices.size()));
        return indices;
    }
}
