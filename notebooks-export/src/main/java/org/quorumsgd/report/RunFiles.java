package org.quorumsgd.report;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Problems;
import org.quorumsgd.run.AgentsTable;
import org.quorumsgd.run.BatchCommands;
import org.quorumsgd.run.Column;
import org.quorumsgd.run.CurvesTable;
import org.quorumsgd.run.DensityTable;
import org.quorumsgd.run.EvaluationReport;
import org.quorumsgd.run.Forecast;
import org.quorumsgd.run.LandscapeTable;
import org.quorumsgd.run.LayersTable;
import org.quorumsgd.run.Manifest;
import org.quorumsgd.run.MetricsTable;
import org.quorumsgd.run.OrderTable;
import org.quorumsgd.run.RoundsTable;
import org.quorumsgd.run.Row;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.run.SimulationsTable;
import org.quorumsgd.run.StalenessTable;
import org.quorumsgd.run.Summary;
import org.quorumsgd.run.TableReader;
import org.quorumsgd.run.TableSchema;

/** Reads the files of one run, and finds the runs of directories. Tables are read row by row: they may be long. */
public final class RunFiles {
    public static final String MANIFEST = "manifest.json";

    /** Of a run that is over; which of them it has depends on what it measures. */
    public static final List<TableSchema> TABLES = List.of(
            RoundsTable.SCHEMA,
            AgentsTable.SCHEMA,
            LayersTable.SCHEMA,
            MetricsTable.SCHEMA,
            OrderTable.SCHEMA,
            StalenessTable.SCHEMA);

    /** Those of a simulation. */
    public static final List<TableSchema> SIMULATED =
            List.of(CurvesTable.SCHEMA, SimulationsTable.SCHEMA, DensityTable.SCHEMA, LandscapeTable.SCHEMA);

    private static final String SUMMARY = "summary.json";
    private static final String THEORY = "theory.json";

    private final Directory directory;
    private final Problems problems;
    private final Set<List<String>> reported = new HashSet<>();
    /** Of the run; more than any has until its manifest is read. */
    private long agents = Integer.MAX_VALUE;

    private RunFiles(Directory directory, Problems problems) {
        this.directory = directory;
        this.problems = problems;
    }

    /**
     * Reads every run, or none.
     *
     * @param directories of runs, or with those of runs inside, as a batch leaves them
     * @throws InvalidInputException with the first problem of each file that is missing or broken, for all runs at once
     */
    public static <T> List<T> readAll(List<Directory> directories, Reading<T> reading) {
        Problems problems = new Problems();
        List<Directory> found = find(directories, problems);
        Set<String> repeated = repeatedNames(found);
        List<T> runs = new ArrayList<>();
        for (Directory directory : found) {
            RunFiles files = new RunFiles(directory, problems);
            RunFacts facts = files.facts();
            if (facts == null) {
                files.checkTables();
            } else {
                runs.add(reading.read(
                        files, repeated.contains(directory.name()) ? facts.named(directory.toString()) : facts));
            }
        }
        problems.throwIfAny();
        return runs;
    }

    /** What is kept of a run. */
    @FunctionalInterface
    public interface Reading<T> {
        T read(RunFiles files, RunFacts facts);
    }

    private static List<Directory> find(List<Directory> directories, Problems problems) {
        Map<String, Directory> found = new LinkedHashMap<>();
        for (Directory directory : directories) {
            try {
                List<Directory> runs = directory.exists() ? runsOf(directory) : List.of();
                // The runs of a batch may all have failed before they wrote anything.
                if (runs.isEmpty() && !(directory.exists() && BatchRun.isIn(directory))) {
                    problems.invalid("run directory", directory, "a directory that a run or a batch has written");
                }
                runs.forEach(run -> found.putIfAbsent(run.path(), run));
            } catch (IOException e) {
                problems.invalid("run directory", directory, "a directory that can be read: " + e.getMessage());
            }
        }
        return List.copyOf(found.values());
    }

    private static List<Directory> runsOf(Directory directory) throws IOException {
        if (directory.has(MANIFEST)) {
            return List.of(directory);
        }
        List<Directory> runs = new ArrayList<>();
        for (Directory inside : directory.subdirectories()) {
            if (inside.has(MANIFEST)) {
                runs.add(inside);
            }
        }
        return runs;
    }

    /** Null where the batch is of an earlier version. */
    static @Nullable BatchCommands commands(Directory batch) throws IOException {
        return batch.has(BatchCommands.FILE)
                ? BatchCommands.fromJson(batch + "/" + BatchCommands.FILE, batch.read(BatchCommands.FILE))
                : null;
    }

    private static Set<String> repeatedNames(List<Directory> directories) {
        Set<String> seen = new HashSet<>();
        return directories.stream()
                .map(Directory::name)
                .filter(name -> !seen.add(name))
                .collect(Collectors.toSet());
    }

    /** Where there is no run to read, what else is wrong with it is to be known as well. */
    private void checkTables() {
        TABLES.forEach(table -> forEach(table, row -> {}));
    }

    private @Nullable RunFacts facts() {
        Manifest manifest = orProblem(() -> Manifest.fromJson(path(MANIFEST), directory.read(MANIFEST)));
        Summary summary = orProblem(
                () -> directory.has(SUMMARY) ? Summary.fromJson(path(SUMMARY), directory.read(SUMMARY)) : null);
        if (manifest != null) {
            agents = manifest.agents();
            checkComplete(manifest);
        }
        GateVerdict gate = orProblem(() -> GateVerdict.of(directory).orElse(null));
        if (manifest == null) {
            return null;
        }
        // A resumed run has the summary of its interruption until it writes the next.
        boolean isOutdated = summary != null
                && (manifest.status() == RunStatus.RUNNING
                        || (manifest.status() == RunStatus.FAILED
                                && summary.status() != RunStatus.FAILED
                                && summary.status() != RunStatus.DONE));
        return new RunFacts(
                directory.name(), directory, manifest, isOutdated ? null : summary, Optional.ofNullable(gate));
    }

    /** Null where the run did not ask for it. */
    public @Nullable Forecast forecast() {
        return orProblem(() -> directory.has(THEORY) ? Forecast.fromJson(path(THEORY), directory.read(THEORY)) : null);
    }

    /** Returns null if the run is not done, has no held-out examples, or is of an earlier version. */
    public @Nullable EvaluationReport evaluation() {
        String file = EvaluationReport.FILE;
        return orProblem(
                () -> directory.has(file) ? EvaluationReport.fromJson(path(file), directory.read(file)) : null);
    }

    /** Hands over the rows of a table as far as it is written; a run that just begins has none yet. */
    public void forEach(TableSchema schema, Consumer<Row> consumer) {
        String file = schema.name() + ".csv";
        orProblem(() -> {
            if (directory.has(file)) {
                try (TableReader rows = new TableReader(path(file), directory.open(file), schema)) {
                    for (Row row = rows.next(); row != null; row = rows.next()) {
                        check(row, rows);
                        consumer.accept(row);
                    }
                }
            }
            return null;
        });
    }

    /** Readers keep a place for each agent up to the highest, and count in whole numbers of 32 bits. */
    private void check(Row row, TableReader rows) {
        long agent = whole(row, AgentsTable.AGENT);
        if (!(agent >= 0 && agent < agents)) {
            throw rows.invalid("agent " + agent, "an agent from 0 to " + (agents - 1));
        }
        long staleness = whole(row, StalenessTable.STALENESS);
        if (!(staleness >= 0 && staleness <= Integer.MAX_VALUE)) {
            throw rows.invalid("staleness " + staleness, "a whole number from 0 to " + Integer.MAX_VALUE);
        }
    }

    /** By its name, which is the same in all tables; 0 where a table has no such column or the cell is empty. */
    private static long whole(Row row, Column named) {
        Integer position = TABLES.contains(row.schema()) ? row.schema().position(named.name()) : null;
        return position != null && row.cell(row.schema().columns().get(position)) instanceof Long value ? value : 0;
    }

    /** Throws what was found wrong since the runs were read: one that goes on may change meanwhile. */
    public void throwIfAny() {
        problems.throwIfAny();
    }

    /** Adds a problem where a run that has ended well lacks its rounds. */
    private void checkComplete(Manifest manifest) {
        String file = RoundsTable.SCHEMA.name() + ".csv";
        orProblem(() -> {
            if (manifest.status() == RunStatus.DONE && !directory.has(file) && !SimulationReport.isOf(directory)) {
                problems.invalid("run directory", directory, "a directory that contains " + file);
            }
            return null;
        });
    }

    private String path(String file) {
        return directory + "/" + file;
    }

    /** What was read; null where something is wrong with it, which then is a problem of this run. */
    public <T> @Nullable T orProblem(Source<T> source) {
        try {
            return source.read();
        } catch (InvalidInputException e) {
            if (reported.add(e.problems())) { // a file may be read twice
                problems.addAll(e);
            }
            return null;
        } catch (IOException e) {
            problems.invalid("run directory", directory, "files that can be read: " + e.getMessage());
            return null;
        }
    }

    /** Reads something. */
    @FunctionalInterface
    public interface Source<T> {
        @Nullable
        T read() throws IOException;
    }
}
