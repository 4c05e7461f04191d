package org.quorumsgd.faults;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorumsgd.cli.RunFiles;

/** Where the directory of a {@link FaultyRun} lies, and what can be seen of it from outside. */
interface Storage {
    String ID = "run";

    /** As the job names it. */
    String out();

    RunFiles files();

    long roundsSoFar();

    /** Names of those that have been made current. */
    Set<String> checkpoints();

    /** What driver and executors need on their class path to get there. */
    default List<Path> jars() {
        return List.of();
    }

    default Map<String, String> settings() {
        return Map.of();
    }

    /** @param seenAt {@code out} as this process sees it */
    record Disk(String out, Path seenAt) implements Storage {
        Disk(Path directory) {
            this(directory.toString(), directory);
        }

        @Override
        public RunFiles files() {
            return new RunFiles(seenAt.resolve(ID));
        }

        @Override
        public long roundsSoFar() {
            return files().roundsSoFar();
        }

        @Override
        public Set<String> checkpoints() {
            String[] names = seenAt.resolve(ID).resolve("checkpoints").toFile().list();
            return Stream.of(names == null ? new String[0] : names)
                    .filter(name -> name.startsWith("round-"))
                    .collect(Collectors.toSet());
        }
    }
}
