package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/**
 * A run or a batch of {@link EveryKindOfRunIT}.
 *
 * @param statuses of its runs, by their names
 * @param arguments those of the {@code train} or {@code batch} that wrote it, and none if it is a stored one
 * @param printed the output of that command
 * @param application the id of its event log, or empty if it has none
 * @param rows new data for its models
 */
record KindOfRun(
        String name,
        Path directory,
        Map<String, String> statuses,
        List<String> arguments,
        List<String> printed,
        String application,
        Path rows) {

    boolean isBatch() {
        return Files.exists(directory.resolve("batch.csv"));
    }

    Path run(String id) {
        return isBatch() ? directory.resolve(id) : directory;
    }

    /** Returns the statuses of the runs that have written files. */
    Map<String, String> begun() {
        Map<String, String> begun = new TreeMap<>(statuses);
        begun.keySet().removeIf(id -> !Files.exists(run(id).resolve("manifest.json")));
        return begun;
    }

    @Override
    public String toString() {
        return name;
    }

    /** Trains each kind once, into one output directory whose name a shell would split. */
    static final class Factory {
        static final int ROWS = 600;
        static final int IMAGES = 40;

        private static final String TINY =
                "agents = 2, rounds = 6, batch-size = 16, model.hidden = [8], theory.lanczos-steps = 0\n";

        final Path out;
        final Path rows;
        final Path nightlyRows;
        private final Path home;
        private final Path stored;
        private final Path images;
        private final List<KindOfRun> kinds = new ArrayList<>();

        Factory(Path home) throws IOException {
            this.home = home;
            out = home.resolve("Ann's runs");
            stored = home.resolve("stored");
            rows = stored.resolve("rows.csv");
            nightlyRows = home.resolve("tonight.csv");
            images = home.resolve("first/images");
            ReleasedRunsTest.unpack("17e971a6", stored);
            ReleasedRunsTest.unpack("e4a4e34c", home.resolve("first"));
            try (ZipFile zip = new ZipFile(JobProcess.REPOSITORY
                    .resolve("python/tests/run-17e971a6.zip")
                    .toFile())) {
                Files.copy(zip.getInputStream(zip.getEntry("portable.py")), home.resolve("portable.py"));
            }
            Files.createDirectories(out.resolve(".events"));
        }

        List<KindOfRun> all() throws IOException {
            String table = table(rows);
            train("ensemble", "done", rows, table.replace("rounds = 6, ", "").replace("batch-size = 16, ", ""));
            train("refit", "done", rows, table + "data.time-column = day, selection.refit = true");
            train("asynchronous", "done", rows, table + "algorithm = downpour");
            train("diverged", "diverged", rows, table + "optimiser.name = sgd, learning-rate.initial = 1e30");
            train("pytorch", "done", rows, """
                    model.python = "%s:parts", agents = 2, batch-size = 16, rounds = 6
                    data { path = "%s", label-column = price, features = [x] }
                    """.formatted(home.resolve("portable.py"), rows));
            train("digits", "done", Digits.writtenTo(home.resolve("digits")), TINY);
            train("images", "done", images, TINY + "batch-size = 4, data.path = \"" + images + "\"");
            train("quadratic", "done", rows, """
                    problem = quadratic, agents = 2, batch-size = 4, rounds = 6, quadratic { dimension = 5, examples = 40 }
                    """);
            stored("interrupted", "interrupted/ids", "ids", "interrupted");
            stored("night of 0.5", "nights/forecast-2025-03-17", "model", "done");
            sweeps();
            nights();
            return List.copyOf(kinds);
        }

        private void sweeps() throws IOException {
            String two =
                    "batch.runs = [{ label = slow, learning-rate.initial = 1e-6 }, { label = fast, learning-rate.initial = 0.03 }]\n";
            batch("halving", 0, Map.of("slow", "stopped", "fast", "done"), table(rows) + two + """
                    rounds = 20, evaluation.every-epochs = 0.1, batch.early-stop { rule = halving, rungs = [0.5], eta = 2 }
                    """);
            batch(
                    "sweep",
                    0,
                    Map.of("slow,seed=1", "done", "fast,seed=1", "done"),
                    table(rows) + two + "batch.grid.seed = [1]");

            // It is resumed with a second configuration after its table has changed.
            Path changing = Files.copy(rows, home.resolve("changing.csv"));
            batch(
                    "changed",
                    0,
                    Map.of("slow", "done"),
                    table(changing) + two.replaceFirst(", \\{ label = fast.*}", ""));
            kinds.remove(kinds.size() - 1);
            Files.write(changing, Files.readAllLines(rows).subList(0, ROWS - 100));
            batch("changed", 0, Map.of("slow", "done", "fast", "done"), table(changing) + two, "--resume");
        }

        private void nights() throws IOException {
            List<String> lines = Files.readAllLines(rows);
            Files.write(nightlyRows, lines);
            night("night", 1, 0, "done");
            night("withdrawn", 2, 0, "withdrawn");
            assertThat(InProcess.run("withdraw", out + "/n-2026-03-02").exitCode())
                    .isZero();
            Files.write(nightlyRows, lines.subList(0, ROWS / 3));
            night("refused", 3, 1, "failed");
            Files.write(nightlyRows, lines.subList(0, 1));
            night("untrained", 4, 1, "failed");
            Files.write(nightlyRows, lines);
        }

        private static String table(Path rows) {
            return TINY + "model.preset = table, data { path = \"" + rows
                    + "\", label-column = kind, features = [x, shop, day] }\n";
        }

        private void train(String name, String status, Path data, String settings) throws IOException {
            add(
                    name,
                    name,
                    Map.of(name, status),
                    data,
                    "train",
                    status.equals("done") ? 0 : 3,
                    List.of(file(name, settings), "--run-id=" + name));
        }

        private void batch(String name, int exitCode, Map<String, String> statuses, String settings, String... more)
                throws IOException {
            List<String> arguments = Stream.concat(Stream.of(file(name, settings), "--run-id=" + name), Stream.of(more))
                    .toList();
            add(name, name, statuses, rows, "batch", exitCode, arguments);
        }

        private void night(String name, int day, int exitCode, String status) throws IOException {
            String file = file(
                    "n", table(nightlyRows) + "name = n, start.from = last-night, batch.runs = [{ label = model }]");
            String date = "2026-03-0" + day;
            add(name, "n-" + date, Map.of("model", status), rows, "batch", exitCode, List.of(file, "--date=" + date));
        }

        private void stored(String name, String path, String run, String status) {
            kinds.add(new KindOfRun(name, stored.resolve(path), Map.of(run, status), List.of(), List.of(), "", rows));
        }

        private String file(String name, String settings) throws IOException {
            return Files.writeString(home.resolve(name + " .conf"), settings).toString();
        }

        private void add(
                String name,
                String id,
                Map<String, String> statuses,
                Path data,
                String command,
                int exitCode,
                List<String> options)
                throws IOException {
            List<String> arguments =
                    Stream.concat(options.stream(), Stream.of("--out=" + out)).toList();
            List<String> before = applications();
            InProcess ran = InProcess.run(
                    Stream.concat(Stream.of(command), arguments.stream()).toArray(String[]::new));
            assertThat(ran.exitCode()).as("%s: %s", name, ran).isEqualTo(exitCode);
            kinds.add(new KindOfRun(
                    name, out.resolve(id), statuses, arguments, ran.out(), applicationSince(before), data));
        }

        /** Returns the ids of all applications that have an event log. */
        List<String> applications() throws IOException {
            try (Stream<Path> logs = Files.list(out.resolve(".events"))) {
                return logs.map(log -> String.valueOf(log.getFileName()))
                        .filter(log -> !log.startsWith("."))
                        .map(log -> log.replaceFirst(".*(local-\\d+).*", "$1"))
                        .toList();
            }
        }

        String applicationSince(List<String> before) throws IOException {
            return applications().stream()
                    .filter(id -> !before.contains(id))
                    .findFirst()
                    .orElse("");
        }
    }
}
