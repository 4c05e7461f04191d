package org.quorumsgd.training.session;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.List;
import java.util.stream.IntStream;
import org.quorumsgd.data.reading.TableReading;
import org.quorumsgd.model.features.ColumnValues;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.store.HadoopDirectory;
import org.quorumsgd.values.ColumnReading;
import org.quorumsgd.values.ColumnType;

/** Finds out from a run's saved model how users write the values of its columns. Agents only know indices and numbers. */
final class ShownColumns {
    private ShownColumns() {}

    /** Returns the columns of single values; none unless the run has a table's model. */
    static List<ColumnValues> of(HadoopDirectory run) throws IOException {
        if (!run.has(Preprocessing.FILE)) {
            return List.of();
        }
        Preprocessing preprocessing = Preprocessing.fromJson(text(run, Preprocessing.FILE), Preprocessing.FILE);
        TableReading reading = TableReading.fromJson(text(run, TableReading.NAME), TableReading.NAME);
        return IntStream.range(0, preprocessing.columns().size())
                .boxed()
                .flatMap(index -> ColumnValues.of(preprocessing, index).stream())
                .map(column -> asRead(column, reading))
                .toList();
    }

    private static ColumnValues asRead(ColumnValues column, TableReading reading) {
        return switch (reading.of(column.name()).map(ColumnReading::type).orElse(ColumnType.OTHER)) {
            case BOOLEAN -> column.asBooleans();
            case TIMESTAMP -> column.asTimes(ZoneId.of(reading.zone()));
            default -> column;
        };
    }

    private static String text(HadoopDirectory run, String file) throws IOException {
        try (InputStream in = run.open(file)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
