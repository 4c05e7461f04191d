package org.quorumsgd.cli;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.hadoop.conf.Configuration;
import org.quorumsgd.config.Problems;
import org.quorumsgd.files.HadoopDirectory;
import org.quorumsgd.report.Directory;

/** Directories that a command names; each that is no path adds a problem. */
record NamedDirectories(Configuration hadoop, Problems problems) {
    List<Directory> ofRuns(List<String> runs) {
        return runs.stream()
                .<Directory>flatMap(run -> named("run directory", run).stream())
                .toList();
    }

    Optional<HadoopDirectory> named(String what, String path) {
        try {
            return Optional.of(HadoopDirectory.of(hadoop, path));
        } catch (IOException e) {
            problems.invalid(what, path, "a path of a Hadoop file system: " + e.getMessage());
            return Optional.empty();
        }
    }
}
