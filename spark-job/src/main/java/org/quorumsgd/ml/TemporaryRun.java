package org.quorumsgd.ml;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.util.List;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.LocalFileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.spark.SparkContext;
import org.apache.spark.scheduler.SparkListener;
import org.apache.spark.scheduler.SparkListenerApplicationEnd;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.store.PrivateDirectory;
import org.slf4j.LoggerFactory;

/** What a fit writes only for itself, with its checkpoints. It is deleted on closing, when the JVM exits, and on a local disk even if the JVM is killed. */
final class TemporaryRun implements Closeable {
    /** Its input ends when the JVM dies. Executors may write for a moment longer. */
    private static final String WATCH = "trap '' HUP INT TERM; read -r line || { sleep 3; rm -rf -- \"$1\"; }";

    private final FileSystem files;
    private final Path directory;
    private final @Nullable Process watcher;

    /** @param directory one with a unique name */
    TemporaryRun(FileSystem files, Path directory) throws IOException {
        this.files = files;
        this.directory = directory;
        PrivateDirectory.makeInTemporary(files, directory, "hadoop.tmp.dir");
        files.deleteOnExit(directory);
        watcher = files instanceof LocalFileSystem local
                ? watch(local.pathToFile(directory).getPath())
                : null;
    }

    private static @Nullable Process watch(String path) {
        // In a session of its own, it survives a signal to the whole process group.
        List<String> command = List.of("/usr/bin/setsid", "sh", "-c", WATCH, "quorum-cleanup", path);
        try {
            return new ProcessBuilder(command.subList(new File(command.get(0)).canExecute() ? 0 : 1, command.size()))
                    .start();
        } catch (IOException noShell) {
            return null;
        }
    }

    /** Keeps it until the application ends. */
    void closeWith(SparkContext application) throws IOException {
        if (application.isStopped()) {
            close();
            return;
        }
        application.addSparkListener(new SparkListener() {
            @Override
            public void onApplicationEnd(SparkListenerApplicationEnd end) {
                try {
                    close();
                } catch (IOException e) {
                    LoggerFactory.getLogger(TemporaryRun.class)
                            .warn("Could not delete {}: {}", directory, e.getMessage());
                }
            }
        });
    }

    @Override
    public void close() throws IOException {
        files.delete(directory, true);
        files.cancelDeleteOnExit(directory);
        if (watcher != null) {
            watcher.destroyForcibly();
        }
    }
}
