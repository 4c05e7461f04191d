package org.quorumsgd.cli;

import java.nio.file.Path;
import java.util.List;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.run.QuorumHash;
import org.quorumsgd.training.session.SingleThreadRun;

/** A run of a configuration without Spark: all agents in one thread of this JVM. */
public final class Oracle {
    private Oracle() {}

    /** Hash of the quorum at the end. */
    public static String sha256(Path file) {
        return QuorumHash.sha256(SingleThreadRun.of(ConfigurationLoader.fromFile(file, List.of()))
                .train());
    }
}
