package org.quorumsgd.data.reading;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.sources.DataSourceRegister;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.data.text.ReaderOptions;
import org.quorumsgd.platform.io.DeltaLog;
import org.quorumsgd.platform.io.HadoopFiles;
import org.quorumsgd.platform.io.LakeTable;

/** Opens the directory of a Delta, Hudi or Iceberg table, which also holds Parquet files that are no longer part of the table. */
final class LakeDirectory {
    private LakeDirectory() {}

    /** Returns the table, or nothing if the path is not such a directory. Without its connector only a simple Delta table is read. */
    static Optional<RawTable> open(ReadRequest request) {
        HadoopFiles hadoop = SourceFiles.hadoop(request.session());
        // A pattern within the directory would match removed files, too.
        String place = request.path().replaceAll("/[^/]*[*?].*$", "");
        Path directory = new Path(place);
        if (!hadoop.isDirectory(directory)) {
            return Optional.empty();
        }
        directory = hadoop.qualified(place);
        Optional<String> format = LakeTable.formatOf(hadoop, directory);
        if (format.isPresent() && !place.equals(request.path())) {
            throw InvalidInputException.of(
                    "Invalid table: " + request.path() + " (expected " + place + " without a pattern, because a "
                            + format.get() + " table keeps files that are no longer part of it)");
        }
        if (format.filter(LakeDirectory::hasConnector).isPresent()) {
            Map<String, String> options = request.options().forSpark();
            return Optional.of(RawTable.of(
                    session ->
                            session.read().format(format.get()).options(options).load(place),
                    RawTable.Typing.TYPED,
                    List.of()));
        }
        LakeTable.refuse(hadoop, directory);
        if (format.isEmpty()) {
            return Optional.empty();
        }
        List<String> current =
                DeltaLog.files(hadoop, directory).stream().map(Path::toString).toList();
        SourceFiles all = SourceFiles.of(request);
        Map<String, String> merging = request.options().forSpark();
        merging.put("mergeSchema", "true"); // later commits can add columns
        ReadRequest merged = new ReadRequest(
                request.session(),
                place,
                new ReaderOptions(merging),
                request.trained(),
                false,
                request.quirks(),
                request.isScored(),
                request.followsTraining());
        return Optional.of(ParquetTable.open(merged, all.only(current)));
    }

    private static boolean hasConnector(String format) {
        return ServiceLoader.load(DataSourceRegister.class).stream()
                .anyMatch(source -> source.type().getName().contains("." + format + "."));
    }
}
