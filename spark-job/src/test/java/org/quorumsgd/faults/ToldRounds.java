package org.quorumsgd.faults;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.apache.spark.SparkConf;
import org.apache.spark.scheduler.SparkListener;
import org.apache.spark.scheduler.SparkListenerEvent;
import org.quorumsgd.event.RoundCompleted;

/** In the driver, {@code spark.extraListeners}: keeps a file as many bytes long as rounds are done. */
public final class ToldRounds extends SparkListener {
    static final String FILE = "spark.test.told-rounds";

    private final String file;

    public ToldRounds(SparkConf spark) {
        this.file = spark.get(FILE);
    }

    static long in(Path file) {
        return file.toFile().length();
    }

    @Override
    public void onOtherEvent(SparkListenerEvent event) {
        if (event instanceof RoundCompleted completed) {
            try (RandomAccessFile told = new RandomAccessFile(file, "rw")) {
                told.setLength(completed.round());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
