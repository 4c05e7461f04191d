package org.quorumsgd.backend.python;

import com.esotericsoftware.kryo.DefaultSerializer;
import com.esotericsoftware.kryo.serializers.JavaSerializer;
import java.io.IOException;
import java.io.InputStream;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.agent.Model;
import org.quorumsgd.backend.saved.SavedRun;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Problems;
import org.quorumsgd.data.arrow.ArrowColumns;
import org.quorumsgd.data.arrow.Vocabularies;
import org.quorumsgd.data.reading.TableReading;
import org.quorumsgd.run.Checksums;

/**
 * A PyTorch model with its trained values, which can be applied to rows.
 *
 * @param configuration of its run
 */
@DefaultSerializer(JavaSerializer.class) // Kryo by itself cannot make lists that do not change
public record TrainedModule(Configuration configuration, PythonModel model, Model values, Vocabularies vocabularies)
        implements Serializable {

    /** The name of the column of a {@code predict} that returns no dict. */
    public static final String PREDICTION = "prediction";

    /** Returns whether a run was trained with {@code model.python}. */
    public static boolean isIn(SavedRun run) {
        return PythonModel.FAMILY.equals(run.card().family());
    }

    /** Returns the name of a run's label column, which an adapter may have chosen. */
    public static String labelOf(SavedRun run) {
        try {
            return Objects.requireNonNullElse(
                    PythonModel.read(run).layout().label(), run.configuration().value(Keys.DATA_LABEL_COLUMN));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the columns that a run's {@code predict} reads; none for another kind of model. */
    public static List<String> inputsOf(SavedRun run) throws IOException {
        return isIn(run) ? PythonModel.read(run).layout().inputs() : List.of();
    }

    /** @throws InvalidInputException if the run's files are damaged */
    public static TrainedModule read(SavedRun run) throws IOException {
        PythonModel.requireFamily(run);
        PythonModel model = PythonModel.read(run);
        return new TrainedModule(run.configuration(), model, model.values(run), model.vocabularies(run));
    }

    /**
     * Checks the files now, but reads the values only when the result is asked for, which a caller that wants just the module never does.
     *
     * @param copies finds a local copy of a file, which outlasts the run's directory
     */
    public static Supplier<TrainedModule> readLater(SavedRun run, Function<String, Optional<Path>> copies)
            throws IOException {
        if (copies.apply(PythonModel.WEIGHTS).isEmpty() || !run.directory().has(Checksums.FILE)) {
            TrainedModule now = read(run);
            return () -> now;
        }
        PythonModel.requireFamily(run);
        PythonModel model = PythonModel.read(run);
        Configuration configuration = run.configuration();
        run.verify(PythonModel.WEIGHTS);
        Vocabularies vocabularies = model.vocabularies(run);
        return () -> {
            try (InputStream in =
                    Files.newInputStream(copies.apply(PythonModel.WEIGHTS).orElseThrow())) {
                return new TrainedModule(
                        configuration, model, model.layout().read(PythonModel.WEIGHTS, in), vocabularies);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
    }

    /** Returns the name of a predicted column if the user calls {@link #PREDICTION} by another name. */
    public String columnName(String column, String predictionName) {
        List<String> derived = Objects.requireNonNullElse(model.layout().derivedColumns(), List.of());
        return column.equals(PREDICTION) || derived.contains(column)
                ? predictionName + column.substring(PREDICTION.length())
                : column;
    }

    /**
     * Returns the model's columns as one struct, in the types of training.
     *
     * @param reading how training read its table
     * @throws InvalidInputException if the model cannot predict, or an input is missing
     */
    public Column input(Dataset<Row> rows, Optional<TableReading> reading) {
        if (model.predictions().isEmpty()) {
            throw InvalidInputException.of(
                    "Invalid model: it has no predict function (expected one that was trained with predict)");
        }
        return input(rows, reading, model.layout().inputs());
    }

    /** Does the same for a function that needs these columns. */
    public Column input(Dataset<Row> rows, Optional<TableReading> reading, List<String> required) {
        StructType schema = rows.schema();
        Problems problems = new Problems();
        List<Column> values = new ArrayList<>();
        for (String name : model.columns()) {
            Optional<StructField> field = TableReading.find(schema, name);
            if (field.isPresent()) {
                Column value = reading.map(known -> known.columnKeepingIntegers(schema, name))
                        .orElseGet(() -> ArrowColumns.named(field.get().name()));
                value = model.localTimes().contains(name) ? value.cast(DataTypes.TimestampNTZType) : value;
                values.add(ArrowColumns.plain(value, field.get().dataType()).as(name));
            } else if (required.contains(name)) {
                problems.invalid("column " + name, "none", "the column that the model was trained with");
            }
        }
        problems.throwIfAny();
        return functions.struct(values.toArray(Column[]::new));
    }
}
