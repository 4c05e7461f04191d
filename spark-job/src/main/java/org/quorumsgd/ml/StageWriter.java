package org.quorumsgd.ml;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.BiConsumer;
import org.apache.spark.ml.util.MLWriter;
import org.apache.spark.sql.SparkSession;
import org.quorumsgd.platform.io.Umask;

/** Saves a stage as Spark ML does, but replaces an earlier one through a {@link StageReplacement}. */
final class StageWriter extends MLWriter {
    private final BiConsumer<SparkSession, String> content;

    /** @param content writes the stage to an empty directory */
    StageWriter(BiConsumer<SparkSession, String> content) {
        this.content = content;
    }

    @Override
    public void save(String path) throws IOException {
        if (!shouldOverwrite()) {
            super.save(path);
            return;
        }
        try (StageReplacement replacement = new StageReplacement(sparkSession(), path)) {
            saveImpl(replacement.draft());
            replacement.publish();
        }
    }

    @Override
    public void saveImpl(String path) {
        try {
            Umask.applyTo(path, sc().hadoopConfiguration());
            content.accept(sparkSession(), path);
            Umask.applyTo(path, sc().hadoopConfiguration());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
