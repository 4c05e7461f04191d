package org.quorumsgd.ml;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.ml.linalg.SQLDataTypes;
import org.apache.spark.ml.linalg.Vector;
import org.apache.spark.ml.linalg.VectorUDT;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeArrayData;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.backend.ModelInput;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Problems;
import org.quorumsgd.data.image.ImageReading;
import org.quorumsgd.data.reading.TableReading;
import org.quorumsgd.model.features.Column.Kind;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.score.ContributionColumn;
import org.quorumsgd.score.ImageColumn;
import org.quorumsgd.score.ModelColumns;
import org.quorumsgd.score.NumericCategories;
import org.quorumsgd.score.OutputColumns;
import org.quorumsgd.score.RowScoring;

/**
 * How a model reads its features. A model of one column reads {@code featuresCol}, and a model of several finds them by the names that
 * they had in training.
 */
record Transformation(TrainedRun run, String featuresCol, Optional<ContributionColumn> contributions) {
    private static final byte DENSE = 1;
    private static final String CONVERTED = "_quorum_feature_";

    /** Returns the names of the columns to read. */
    private List<String> sources() {
        List<String> trained = run.featureNames();
        return trained.size() == 1 ? List.of(featuresCol) : trained;
    }

    /**
     * Returns the schema with the model's columns appended.
     *
     * @throws InvalidInputException if a feature column is missing
     */
    StructType schema(StructType schema, List<StructField> added) {
        Problems problems = new Problems();
        sources().forEach(name -> Schemas.require(schema, name, "feature column", problems));
        problems.throwIfAny();
        return Schemas.append(schema, withContributions(added));
    }

    private List<StructField> withContributions(List<StructField> fields) {
        return Stream.concat(fields.stream(), contributions.map(column -> column.field(run.model())).stream())
                .toList();
    }

    /** Appends the model's columns to the rows. */
    Dataset<Row> apply(Dataset<?> rows, List<StructField> fields, OutputColumns predictions) {
        OutputColumns others =
                Schemas.named(fields).isEmpty() ? (model, record, given, base, values) -> {} : predictions;
        OutputColumns outputs =
                contributions.map(column -> column.after(others)).orElse(others);
        StructType schema = rows.schema();
        schema(schema, fields);
        List<StructField> added = Schemas.named(withContributions(fields));
        if (added.isEmpty()) {
            return rows.toDF();
        }
        ImageReading images = run.images();
        if (images != null) {
            ModelColumns pixels = ImageColumn.of(
                    schema,
                    Schemas.column(schema, featuresCol),
                    Schemas.find(schema, featuresCol).orElseThrow(),
                    images);
            return RowScoring.append(rows, run.shipped(), pixels, added, outputs);
        }
        if (sources().size() == 1
                && takesVectors()
                && typeOf(schema, featuresCol).equals(SQLDataTypes.VectorType())) {
            ModelColumns vectors = ModelColumns.ofVectors(Schemas.column(schema, featuresCol), featuresCol);
            return RowScoring.append(rows, run.shipped(), vectors, added, outputs);
        }
        return ofTable(rows, ((ModelInput.Columns) run.model().input()).preparation(), added, outputs);
    }

    private static DataType typeOf(StructType schema, String name) {
        return Schemas.find(schema, name).orElseThrow().dataType();
    }

    /** Converts the features as {@code score} does, into temporary columns, so that the rows keep their own. */
    private Dataset<Row> ofTable(
            Dataset<?> rows, Preprocessing trained, List<StructField> added, OutputColumns outputs) {
        List<String> names = run.featureNames();
        List<String> sources = sources();
        List<Column> converted = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) {
            Column values = converted(rows.schema(), sources.get(i), names.get(i), trained);
            converted.add(
                    NumericCategories.restored(values, typeOf(rows.schema(), sources.get(i)), trained, names.get(i)));
        }
        // Columns of the wrong type are reported under their own names.
        ModelColumns.ofTable(
                rows.select(converted.toArray(Column[]::new))
                        .toDF(names.toArray(String[]::new))
                        .schema(),
                trained);

        String[] temporary =
                IntStream.range(0, names.size()).mapToObj(i -> CONVERTED + i).toArray(String[]::new);
        Dataset<Row> extended = rows.select(Stream.concat(
                        Stream.of(functions.col("*")),
                        IntStream.range(0, names.size())
                                .mapToObj(i -> converted.get(i).as(temporary[i])))
                .toArray(Column[]::new));
        ModelColumns features =
                ModelColumns.ofTable(extended.schema(), renamed(trained, name -> temporary[names.indexOf(name)]));
        return RowScoring.append(extended, run.shipped(), features, added, outputs)
                .drop(temporary);
    }

    private Column converted(StructType schema, String source, String name, Preprocessing trained) {
        TableReading reading = run.reading();

        if (reading == null || !source.equals(name)) {
            return Schemas.column(schema, source);
        }
        return trained.hasLongCodes(name) ? reading.columnKeepingIntegers(schema, name) : reading.column(schema, name);
    }

    private static Preprocessing renamed(Preprocessing trained, UnaryOperator<String> name) {
        return trained.with(trained.columns().stream()
                .map(column -> column.named(name.apply(column.name())))
                .toList());
    }

    /** Returns whether one vector can hold all features of a row. */
    private boolean takesVectors() {
        if (!(run.model().input() instanceof ModelInput.Columns table)) {
            return true;
        }
        List<Kind> kinds = table.preparation().columns().stream()
                .map(column -> column.kind())
                .toList();
        return kinds.equals(List.of(Kind.SPARSE))
                || List.of(Kind.NUMBER, Kind.NUMBERS).containsAll(kinds);
    }

    /** Returns what the network gives for one vector. */
    float[] outputs(Vector features) {
        if (!takesVectors()) {
            throw InvalidInputException.of(
                    "Invalid features: a vector (expected a DataFrame for transform, with the columns "
                            + String.join(", ", run.featureNames()) + ")");
        }
        ImageReading images = run.images();
        if (images != null) {
            double[] values = features.toArray();
            float[] pixels = new float[values.length];
            IntStream.range(0, values.length).forEach(i -> pixels[i] = (float) values[i]);
            return run.model().outputs(images.ofPixels(pixels, "in a vector"));
        }
        InternalRow row = new GenericInternalRow(new Object[] {new VectorUDT().serialize(features)});
        return run.model()
                .outputs(ModelColumns.ofVectors(functions.lit(0), featuresCol).record(run.model(), row));
    }

    /** Returns the number of values in a row: one for each column, and the length of each array or vector. */
    int numFeatures() {
        if (!(run.model().input() instanceof ModelInput.Columns table)) {
            return run.model().width();
        }
        return table.preparation().columns().stream()
                .mapToInt(column -> column.kind() == Kind.SPARSE ? column.length() : Math.max(1, column.numbers()))
                .sum();
    }

    /** Returns a dense vector in the form in which Spark SQL stores it. */
    static InternalRow vector(double[] values) {
        return new GenericInternalRow(
                new @Nullable Object[] {DENSE, null, null, UnsafeArrayData.fromPrimitiveArray(values)});
    }
}
