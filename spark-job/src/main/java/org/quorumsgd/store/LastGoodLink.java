package org.quorumsgd.store;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.quorumsgd.report.Directory;
import org.quorumsgd.run.NightlyFiles;
import org.quorumsgd.run.RunIds;

/** The directory {@code <out>/NAME-last-good/LABEL}, which stands for the newest delivered run of a nightly batch. */
public record LastGoodLink(HadoopDirectory directory) {
    static final String SUFFIX = "-last-good";

    public static LastGoodLink of(Configuration hadoop, String output, String batch, String label) throws IOException {
        return new LastGoodLink(HadoopDirectory.of(hadoop, output + "/" + RunIds.safe(batch) + SUFFIX + "/" + label));
    }

    /** Returns the run that a directory stands for, if it is such a link. */
    public static Optional<Path> target(Directory directory) throws IOException {
        return directory.has(NightlyFiles.LINK)
                ? Optional.of(new Path(
                        directory.path(), NightlyFiles.target(directory.path(), directory.read(NightlyFiles.LINK))))
                : Optional.empty();
    }

    /** Returns the names of the nights that hold the last good model of any batch. */
    static Set<String> nights(Directory output) throws IOException {
        Set<String> nights = new HashSet<>();
        for (Directory batch : output.subdirectories()) {
            if (batch.name().endsWith(SUFFIX)) {
                for (Directory link : batch.subdirectories()) {
                    target(link).ifPresent(run -> nights.add(run.getParent().getName()));
                }
            }
        }
        return nights;
    }

    public boolean exists() throws IOException {
        return directory.has(NightlyFiles.LINK);
    }

    /** Leaves the name without a model. */
    public void remove() throws IOException {
        directory.delete(NightlyFiles.LINK);
    }

    /** Moves the link in one step. The run must be complete. */
    public void pointTo(Path run) throws IOException {
        String line = run.getParent().getName() + "/" + run.getName() + "\n";
        directory.write(NightlyFiles.LINK, out -> out.write(line.getBytes(StandardCharsets.UTF_8)));
    }
}
