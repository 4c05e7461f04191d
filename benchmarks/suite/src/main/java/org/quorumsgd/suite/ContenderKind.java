package org.quorumsgd.suite;

import java.util.ArrayList;
import java.util.List;

/** What can be measured inside quorum.jar, and in which unit. */
public enum ContenderKind {
    /** Images per second of the whole Spark job. */
    JOB,
    /** Milliseconds of a round beyond the agents' steps, at several sizes. */
    EXCHANGE,
    /** Images per second of the bare gradient loop. */
    BARE_LOOP;

    /** What {@code bench} writes behind {@code quorum} to start a contender. */
    List<String> arguments(List<String> settings, String... options) {
        List<String> arguments = new ArrayList<>(List.of("contender", name()));
        settings.forEach(setting -> arguments.addAll(List.of("--set", setting)));
        arguments.addAll(List.of(options));
        return arguments;
    }
}
