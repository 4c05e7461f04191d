package org.quorumsgd.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.quorumsgd.contender.Contender;
import org.quorumsgd.run.Summary;

/** Seconds of {@code bin/quorum train} or {@code batch}, from the command to the last file. The amount is 1. */
public final class WholeTraining implements Contender {
    private final WholeCommand command;

    private final Map<Path, Summary> runs = new TreeMap<>();

    public WholeTraining(Launcher launcher, String command, Path configuration, String master) {
        this.command = new WholeCommand(launcher, command, configuration, List.of("--master", master));
    }

    @Override
    public String description() {
        return String.join(
                " ",
                command.launcher().quorum(),
                command.command(),
                command.configuration().getFileName().toString(),
                String.join(" ", command.options()));
    }

    @Override
    public double run(int amount) {
        long begin = System.nanoTime();
        Path directory = command.run(List.of(), line -> {});
        double seconds = (System.nanoTime() - begin) * 1e-9;
        runs.clear();
        try (Stream<Path> files = Files.find(directory, 2, (file, attributes) -> file.endsWith("summary.json"))) {
            for (Path file : files.toList()) {
                runs.put(directory.relativize(file), Summary.fromJson(file.toString(), Files.readAllBytes(file)));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return seconds;
    }

    /** How many runs of its last turn ended with the hash that they had in the other's. */
    public long sameBitsAs(WholeTraining other) {
        return runs.keySet().stream()
                .filter(run -> hash(run).isPresent() && hash(run).equals(other.hash(run)))
                .count();
    }

    private Optional<String> hash(Path run) {
        return Optional.ofNullable(runs.get(run)).map(Summary::quorumSha256);
    }
}
