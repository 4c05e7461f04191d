package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorumsgd.platform.compat.SparkLine;

/** The classes of Spark and of the job as {@code bin/share-classes} has laid them out: processes that map them start with half the processor time. */
public final class SharedClasses {
    private SharedClasses() {}

    /** The jars of Spark and of the job, in one order. A class path has to begin with them, or the archive is of no use. */
    public static String path() {
        try (Stream<Path> jars = Files.list(JobProcess.SPARK_HOME.resolve("jars"))) {
            return Stream.concat(jars.sorted(), Stream.of(JobProcess.JAR))
                    .map(Path::toString)
                    .collect(Collectors.joining(":"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** For a JVM, which says on standard error if the archive does not fit. */
    public static String options() {
        try {
            // Does nothing where the archive is as new as the jar.
            Process made = new ProcessBuilder(
                            JobProcess.REPOSITORY.resolve("bin/share-classes").toString(), SparkLine.SPARK)
                    .inheritIO()
                    .start();
            assertThat(made.waitFor()).isZero();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
        return "-XX:SharedArchiveFile=" + JobProcess.JAR.resolveSibling("classes.jsa")
                + " -Xlog:disable -Xlog:all=warning,pagesize=off:stderr";
    }
}
