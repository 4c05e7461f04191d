package org.quorumsgd.training.plan;

import java.io.IOException;
import java.util.Optional;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FsStatus;
import org.apache.hadoop.fs.Path;
import org.quorumsgd.config.LongRounds;
import org.quorumsgd.config.Problems;
import org.quorumsgd.training.experiment.Experiment;
import org.quorumsgd.training.workload.ByteSizes;

/**
 * Compares what a run will write with the free space in its output directory.
 *
 * @param checkpointBytes of one checkpoint
 * @param freeBytes the largest long if the file system does not tell
 */
record FreeSpace(String output, double modelBytes, double checkpointBytes, long freeBytes) {
    /** Two are kept while a third is written. */
    private static final int CHECKPOINTS = 3;
    /** The quorum variable, its rate and the reported average. */
    private static final int COMMON_VECTORS = 3;
    /** The parameters are saved as a plain vector and in the model's own format. */
    private static final int MODEL_FILES = 2;

    static FreeSpace of(Experiment experiment, org.apache.hadoop.conf.Configuration hadoop, String output) {
        int parameters = experiment.workload().parameters();
        double vector = (double) Float.BYTES * parameters;
        return new FreeSpace(
                output,
                MODEL_FILES * vector,
                experiment.agents() * experiment.stateBytes() + COMMON_VECTORS * vector,
                parameters < LongRounds.LARGE ? Long.MAX_VALUE : free(hadoop, new Path(output)));
    }

    private static long free(org.apache.hadoop.conf.Configuration hadoop, Path output) {
        try {
            FileSystem files = output.getFileSystem(hadoop);
            Path existing = files.makeQualified(output);
            while (!existing.isRoot() && !files.exists(existing)) {
                existing = existing.getParent();
            }
            FsStatus status = files.getStatus(existing);
            return status.getCapacity() > 0 ? status.getRemaining() : Long.MAX_VALUE;
        } catch (IOException | UnsupportedOperationException e) { // other checks report a directory that cannot be used
            return Long.MAX_VALUE;
        }
    }

    void check(Problems problems) {
        if (modelBytes > freeBytes) {
            problems.invalid(
                    "free space in " + output,
                    ByteSizes.text(freeBytes),
                    "at least " + ByteSizes.text((long) modelBytes) + " for the model, and " + checkpoints());
        }
    }

    /** A short run writes no checkpoint, so their lack is no error. */
    Optional<String> warning() {
        return modelBytes + CHECKPOINTS * checkpointBytes > freeBytes
                ? Optional.of(output + " has " + ByteSizes.text(freeBytes) + " free, but the run needs " + checkpoints()
                        + ". Without them, a failure loses all its work")
                : Optional.empty();
    }

    private String checkpoints() {
        return ByteSizes.text((long) (CHECKPOINTS * checkpointBytes)) + " for " + CHECKPOINTS + " checkpoints";
    }
}
