package org.quorumsgd.cli;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.hadoop.conf.Configuration;
import org.quorumsgd.config.Problems;
import org.quorumsgd.report.Directory;
import org.quorumsgd.store.HadoopDirectory;
import org.quorumsgd.store.LastGoodLink;

/** Directories that a command names; each that is no path adds a problem. */
record NamedDirectories(Configuration hadoop, Problems problems) {
    List<Directory> ofRuns(List<String> runs) {
        return runs.stream().<Directory>flatMap(run -> ofRun(run).stream()).toList();
    }

    /** Returns the directory of a run or a batch. The name of a last good model stands for its run. */
    Optional<HadoopDirectory> ofRun(String path) {
        return named("run directory", path).flatMap(given -> {
            try {
                return LastGoodLink.target(given)
                        .flatMap(run -> named("run directory", run.toString()))
                        .or(() -> Optional.of(given));
            } catch (IOException e) {
                problems.invalid("run directory", path, "a directory that can be read: " + e.getMessage());
                return Optional.empty();
            }
        });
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
