package org.quorumsgd.report.export;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Problems;
import org.quorumsgd.report.BatchRun;
import org.quorumsgd.report.ComparedRun;
import org.quorumsgd.report.Comparison;
import org.quorumsgd.report.Directory;
import org.quorumsgd.report.GroupNames;
import org.quorumsgd.report.OwnFiles;
import org.quorumsgd.report.RunFiles;
import org.quorumsgd.report.Sweep;
import org.quorumsgd.report.drawing.Drawing;
import org.quorumsgd.run.Column;
import org.quorumsgd.run.MetricsTable;
import org.quorumsgd.run.Row;
import org.quorumsgd.run.TableSchema;
import org.quorumsgd.run.TableWriter;

/**
 * Runs as files that other programs read: tables of all runs, each as CSV and Parquet with a column that names the run; two
 * notebooks that load and draw them; and a folder for each run with its vectors and curves. Runs are taken as far as they have
 * come.
 */
public final class Export {
    /** For Jupyter. */
    public static final String NOTEBOOK = "runs.ipynb";

    private static final String ZEPPELIN_NOTE = "runs.zpln";
    private static final String SUMMARY = "summary";
    private static final String FIGURE = "curves";

    private final List<ExportedRun> runs;

    /** The runs of batches that have failed before they wrote anything, or have not begun. They have only a row in the summary. */
    private final List<ComparedRun> withoutFiles;

    private final Comparison comparison;
    private final SweepTable sweep;

    private Export(List<ExportedRun> runs, List<ComparedRun> withoutFiles, Comparison comparison) {
        this.runs = runs;
        this.withoutFiles = withoutFiles;
        this.comparison = comparison;
        this.sweep = new SweepTable(Sweep.of(comparison));
    }

    /**
     * Reads the runs.
     *
     * @param directories of runs, or with those of runs inside, as a batch leaves them
     * @throws InvalidInputException with the first problem of each file that is missing or broken, for all runs at once
     */
    public static Export of(List<Directory> directories) throws IOException {
        List<ExportedRun> read = RunFiles.readAll(directories, ExportedRun::read);
        Comparison comparison = Comparison.of(
                directories,
                read.stream().map(ExportedRun::facts).toList(),
                read.stream().map(ExportedRun::result).toList(),
                false);
        Map<String, String> groups = new HashMap<>();
        comparison.rankings().stream()
                .flatMap(ranking -> ranking.groups().stream())
                .forEach(group -> group.runs().forEach(run -> groups.put(run.id(), group.name())));
        Set<String> taken = ownFiles();
        return new Export(
                read.stream()
                        .map(run -> run.named(
                                GroupNames.unlike(taken, run.name().isEmpty() ? "run" : run.name()),
                                groups.getOrDefault(run.facts().id(), "")))
                        .toList(),
                comparison.runs().stream()
                        .filter(run -> run.result() == null)
                        .map(run -> new ComparedRun(
                                GroupNames.unlike(taken, run.id()),
                                groups.getOrDefault(run.id(), ""),
                                run.status(),
                                run.reason(),
                                null))
                        .toList(),
                comparison);
    }

    /** Names that no folder of a run can have. */
    private static Set<String> ownFiles() {
        Set<String> names = new HashSet<>(Set.of(NOTEBOOK, ZEPPELIN_NOTE));
        Stream.concat(
                        Stream.of(SUMMARY, RankingTable.SCHEMA.name(), SweepTable.NAME),
                        Stream.concat(RunFiles.TABLES.stream(), RunFiles.SIMULATED.stream())
                                .map(TableSchema::name))
                .forEach(table -> names.addAll(List.of(table + ".csv", table + ".parquet")));
        return names;
    }

    /** Only some PyTorch models have metrics of their own. */
    private List<TableSchema> tables() throws IOException {
        boolean hasMetrics = false;
        for (ExportedRun run : runs) {
            hasMetrics |= run.facts().directory().has(MetricsTable.SCHEMA.name() + ".csv");
        }
        List<TableSchema> tables = new ArrayList<>(RunFiles.TABLES);
        if (!hasMetrics) {
            tables.remove(MetricsTable.SCHEMA);
        }
        if (simulates()) {
            tables.addAll(RunFiles.SIMULATED);
        }
        return tables;
    }

    private boolean simulates() {
        return runs.stream().anyMatch(ExportedRun::simulates);
    }

    public List<String> names() {
        return Stream.concat(
                        runs.stream().map(ExportedRun::name),
                        withoutFiles.stream().map(ComparedRun::id))
                .toList();
    }

    /** Adds a problem where an export to this directory would write into that of a run, or over files that no export wrote. */
    public void check(Directory to, Problems problems) throws IOException {
        if (!to.exists()) {
            return;
        }
        boolean ontoRuns = to.has(RunFiles.MANIFEST) || (runs.isEmpty() && BatchRun.isIn(to));
        for (Directory inside : to.subdirectories()) {
            ontoRuns |= names().contains(inside.name()) && inside.has(RunFiles.MANIFEST);
        }
        if (ontoRuns) {
            problems.invalid("--to", to, "a directory other than that of the runs");
            return;
        }
        for (Directory inside : to.subdirectories()) {
            if (names().contains(inside.name()) && !OwnFiles.mayWriteFigure(inside, FIGURE)) {
                problems.invalid("--to", inside + "/" + FIGURE, "new figure files, or those of an earlier export");
            } else if (names().contains(inside.name()) && !inside.has(FIGURE + ".svg")) {
                for (String file : RunVectors.WRITTEN) {
                    if (inside.isTaken(file)) {
                        problems.invalid(
                                "--to", inside + "/" + file, "a new file, or one that an earlier export wrote");
                    }
                }
            }
        }
        EarlierExport earlier = new EarlierExport(to);
        earlier.check(new SummaryTable(runs).schema(), problems);
        earlier.check(RankingTable.SCHEMA, problems);
        if (hasSweep()) {
            earlier.check(sweep.schema(), problems);
        }
        for (TableSchema table : tables()) {
            earlier.check(ofAllRuns(table), problems);
        }
    }

    /** Notebooks of an earlier export that somebody has changed since; they are kept. */
    public static List<String> changedNotebooks(Directory to) throws IOException {
        return to.exists() ? new EarlierExport(to).changed(List.of(NOTEBOOK, ZEPPELIN_NOTE)) : List.of();
    }

    /**
     * Writes everything; what an earlier export wrote is replaced.
     *
     * @param kept notebooks that are left as they are
     * @param path the destination's, for Zeppelin, which runs notes in a directory of its own
     */
    public void writeTo(Destination to, String path, List<String> kept) throws IOException {
        SummaryTable summary = new SummaryTable(runs);
        List<Row> summaries = new ArrayList<>();
        Map<String, ComparedRun> compared =
                comparison.runs().stream().collect(Collectors.toMap(ComparedRun::id, Function.identity()));
        for (ExportedRun run : runs) {
            writeFigure(run, to); // first, because it marks the folder as an export's
            run.vectors().writeQuorum(to, run.name());
            summaries.add(summary.row(
                    run,
                    Objects.requireNonNull(compared.get(run.facts().id())),
                    run.vectors().writeAgents(to, run.name())));
        }
        withoutFiles.forEach(run -> summaries.add(summary.rowWithoutFiles(run)));
        write(to, summary.schema(), summaries);
        write(to, RankingTable.SCHEMA, RankingTable.rows(comparison, runs));
        if (hasSweep()) {
            TableSchema ofSweep = sweep.schema();
            write(to, ofSweep, sweep.rows(ofSweep));
        }
        for (TableSchema table : tables()) {
            TableSchema ofAllRuns = ofAllRuns(table);
            write(to, table.name(), ofAllRuns, sink -> writeRows(table, ofAllRuns, sink));
        }
        byte[] jupyter = NotebookJson.jupyter(cells("."));
        byte[] zeppelin = NotebookJson.zeppelin(cells(path));
        if (!kept.contains(NOTEBOOK)) {
            to.write(NOTEBOOK, out -> out.write(jupyter));
        }
        if (!kept.contains(ZEPPELIN_NOTE)) {
            to.write(ZEPPELIN_NOTE, out -> out.write(zeppelin));
        }
    }

    private static TableSchema ofAllRuns(TableSchema table) {
        List<Column> columns = new ArrayList<>(List.of(SummaryTable.RUN));
        columns.addAll(table.columns());
        return TableSchema.of(table.name(), columns);
    }

    private boolean hasSweep() {
        return !sweep.sweep().points().isEmpty();
    }

    private List<Cell> cells(String folder) throws IOException {
        List<String> parts = new ArrayList<>(List.of("notebook"));
        if (hasSweep()) {
            parts.add("sweep");
        }
        if (simulates()) {
            parts.add("simulations");
        }
        if (runs.isEmpty() || !runs.stream().allMatch(ExportedRun::simulates)) {
            parts.add("training");
        }
        return parts.stream()
                .flatMap(part -> Cell.template(part).stream())
                .map(cell -> cell.filled(
                        names(),
                        comparison.verdict().sentences(),
                        sweep.sweep().metric().higherIsBetter(),
                        folder))
                .toList();
    }

    private void writeRows(TableSchema table, TableSchema ofAllRuns, Destination.RowSink sink) throws IOException {
        try {
            for (ExportedRun run : runs) {
                run.files()
                        .forEach(
                                table,
                                row -> append(
                                        sink,
                                        ofAllRuns
                                                .row()
                                                .set(SummaryTable.RUN, run.name())
                                                .setAll(row)));
                run.files().throwIfAny();
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private static void append(Destination.RowSink sink, Row row) {
        try {
            sink.append(row);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void write(Destination to, TableSchema schema, List<Row> rows) throws IOException {
        write(to, schema.name(), schema, sink -> {
            for (Row row : rows) {
                sink.append(row);
            }
        });
    }

    private static void write(Destination to, String name, TableSchema schema, Destination.Rows rows)
            throws IOException {
        to.write(name + ".csv", out -> rows.writeTo(new TableWriter(out, schema)::append));
        to.writeParquet(name + ".parquet", schema, rows);
    }

    private static void writeFigure(ExportedRun run, Destination to) throws IOException {
        Drawing figure = run.figure();
        to.write(run.name() + "/" + FIGURE + ".svg", figure::writeSvg);
        to.write(run.name() + "/" + FIGURE + ".png", figure::writePng);
    }
}
