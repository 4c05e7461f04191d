package org.quorumsgd.platform.driver;

import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkContext;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.platform.io.Umask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where the event logs of runs lie that do not say so themselves: beside the run directories, under their names. To be closed
 * after the Spark context.
 */
public final class EventLogs implements Closeable {
    private static final String ENABLED = "spark.eventLog.enabled";
    private static final String NAME = ".events";

    private static final Logger LOG = LoggerFactory.getLogger(EventLogs.class);

    private final FileSystem files;
    private final Path output;
    private final boolean local;
    private final boolean outputIsNew;

    /** The directories that were created for the log, the innermost first. */
    private final List<java.nio.file.Path> created = new ArrayList<>();

    private boolean discarded;
    private boolean beside;
    private @Nullable Path log;
    private String name = "";

    public EventLogs(Configuration hadoop, String output) throws IOException {
        this.output = new Path(output);
        this.files = this.output.getFileSystem(hadoop);
        this.local = files.getUri().getScheme().equals("file");
        this.outputIsNew = local && !files.exists(this.output);
    }

    public static Path besideRunsIn(String output) {
        return new Path(output, NAME);
    }

    /**
     * Switches the event log on where the user has not decided and the runs lie on a local file system; elsewhere logs belong
     * where the cluster's History Server looks.
     */
    public SparkConf addTo(SparkConf conf) {
        if (conf.contains(ENABLED) || !local) {
            return conf;
        }
        if (!conf.contains("spark.eventLog.dir")) {
            URI directory = files.makeQualified(new Path(output, NAME)).toUri();
            try {
                make(java.nio.file.Path.of(directory.getPath()));
            } catch (IOException | InvalidPathException e) { // the run will say what is wrong with its output directory
                return conf;
            }
            conf.set("spark.eventLog.dir", directory.toString());
            conf.setIfMissing("spark.eventLog.rolling.enabled", "false"); // one file, on Spark 4 too, can get a name
            beside = true;
        }
        return conf.set(ENABLED, "true").setIfMissing("spark.eventLog.compress", "true");
    }

    /** Whoever may write runs may write their logs. */
    private void make(java.nio.file.Path directory) throws IOException {
        if (!Files.exists(directory)) {
            for (var missing = directory; missing != null && !Files.exists(missing); missing = missing.getParent()) {
                created.add(missing);
            }
            Files.createDirectories(directory);
            try {
                Umask.shareLikeParent(directory);
            } catch (IOException | UnsupportedOperationException e) {
                LOG.debug("Could not change the permissions of {}", directory, e);
            }
        } else if (!Files.isWritable(directory)) {
            LOG.warn(
                    "No event log is written, so quorum history will not show this run: {} belongs to another user",
                    directory);
            throw new AccessDeniedException(directory.toString());
        }
    }

    /**
     * Says whose log the context writes. Spark calls it by the application's number, and goes on to find the application in it
     * under any name.
     *
     * @param id of a run or a batch, with the date of a night
     */
    public void writtenBy(SparkContext context, String id) {
        if (beside && context.eventLogger().isDefined()) {
            log = new Path(context.eventLogger().get().logWriter().logPath());
            name = id.replaceAll("[^A-Za-z0-9=,-]+", "-"); // what follows a dot is for Spark the name of a codec
            followUmask(log);
        }
    }

    /** Spark lets the group read and write every log. */
    private void followUmask(Path ended) {
        try {
            Path open = files.exists(ended) ? ended : ended.suffix(".inprogress"); // a log in parts is a directory
            // Asking a local file for its permissions would start the program ls.
            short sparks = (short) (files.getFileStatus(open).isDirectory() ? 0770 : 0660);
            files.setPermission(open, new FsPermission(sparks).applyUMask(Umask.of(files.getConf())));
        } catch (IOException e) {
            LOG.debug("Could not change the permissions of {}", ended, e);
        }
    }

    private void giveName() {
        try {
            if (log != null
                    && files.exists(log)
                    && files.getFileStatus(log).isFile()) { // a log in parts keeps its name
                files.rename(log, new Path(log.getParent(), name + "_" + log.getName()));
            }
        } catch (IOException e) {
            LOG.debug("Could not rename {}", log, e);
        }
    }

    /** Makes {@link #close} delete the log and the directories that were created for it. */
    public void discard() {
        discarded = true;
    }

    private void delete() throws IOException {
        if (log != null) {
            files.delete(log, true);
        }
        for (java.nio.file.Path directory : created) {
            try {
                Files.deleteIfExists(directory);
            } catch (IOException e) {
                LOG.debug("{} is in use by another command", directory, e);
            }
        }
    }

    /** Leaves nothing behind where no run has begun: refused input writes nothing. */
    @Override
    public void close() throws IOException {
        if (discarded) {
            delete();
            return;
        }
        giveName();
        if (outputIsNew && files.exists(output) && onlyLogsInOutput()) {
            files.delete(besideRunsIn(output.toString()), true);
            java.nio.file.Path.of(files.makeQualified(output).toUri())
                    .toFile()
                    .delete(); // unless a run has begun since
        }
    }

    private boolean onlyLogsInOutput() throws IOException {
        return files.listStatus(output, path -> !path.getName().equals(NAME)).length == 0;
    }
}
