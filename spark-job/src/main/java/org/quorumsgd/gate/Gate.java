package org.quorumsgd.gate;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.functions;
import org.quorumsgd.config.SplitBy;
import org.quorumsgd.files.RunDirectory;
import org.quorumsgd.model.SavedRun;
import org.quorumsgd.run.SplitRule;
import org.quorumsgd.run.Summary;
import org.quorumsgd.session.PlannedRun;
import org.quorumsgd.split.TableSplit;
import org.quorumsgd.workload.Workload;

/** Looks for accidents in a finished run, by comparing its data and its model with those of the last good night. */
public final class Gate {
    /**
     * @param reasons why the model must not be delivered; empty if it may
     * @param columns those that changed most
     */
    public record Result(List<String> reasons, List<String> warnings, List<String> columns) {}

    private final Optional<LastGood> last;
    private final List<Finding> findings = new ArrayList<>();
    private final List<LabelProfile> labels = new ArrayList<>();

    private Gate(Optional<LastGood> last) {
        this.last = last;
    }

    /** Checks a run, and stores with it what later nights will compare with. */
    public static Result check(SparkSession session, PlannedRun plan, Optional<RunDirectory> lastGood)
            throws IOException {
        RunDirectory run = plan.existingDirectory();
        Workload workload = plan.experiment().workload();
        Summary summary = run.summary().orElseThrow();
        Gate gate =
                new Gate(lastGood.isEmpty() ? Optional.empty() : Optional.of(LastGood.of(saved(lastGood.get(), plan))));
        SummaryChecks.notFinite(summary).ifPresent(gate.findings::add);
        Optional<Dataset<Row>> rows = workload.assignedRows(session);
        TableProfile table = rows.isPresent()
                ? gate.checkTable(rows.get(), saved(run, plan).firstRun(List.of()))
                : TableProfile.ofSize(workload.examplesPerEpoch());
        if (gate.labels.isEmpty() && lastGood.isPresent()) {
            lastGood.get()
                    .summary()
                    .flatMap(earlier -> SummaryChecks.muchWorse(summary, earlier))
                    .ifPresent(gate.findings::add);
        }
        return gate.conclude(table, run);
    }

    private static SavedRun saved(RunDirectory run, PlannedRun plan) throws IOException {
        return SavedRun.open(run.path().toString(), plan.hadoop(), List.of());
    }

    private TableProfile checkTable(Dataset<Row> all, SavedRun tonight) throws IOException {
        List<String> names = Objects.requireNonNull(tonight.preparation()).labelNames();
        Dataset<Row> rows = all.filter(names.stream()
                .map(name -> ProfilePass.value(all.schema().apply(name)).isNotNull())
                .reduce(functions.lit(true), Column::and));
        SplitRule rule = tonight.split().orElseThrow();
        Column time = rule.by() == SplitBy.TIME
                ? ProfilePass.plausibleTime(rows, TableSplit.time(rows))
                : functions.lit(Double.NaN);
        TableProfile table = ProfilePass.of(
                rows,
                time,
                Stream.concat(
                                names.stream(),
                                Stream.concat(
                                        features(tonight), last.stream().flatMap(night -> features(night.first()))))
                        .distinct()
                        .toList());
        Timeline timeline = last.isPresent() ? last.get().timeline(rule, table) : Timeline.NONE;
        boolean hasUnseenRows = !timeline.equals(Timeline.NONE)
                || (last.isPresent() && last.get().heldOutTheRowsOf(tonight));
        for (LabelRows sample : new SamplePass(tonight).over(rows, time, timeline, last.map(LastGood::first))) {
            LabelRows heldOut = sample.where(LabelRows.Example::heldOut);
            if (heldOut.size() > 0) {
                labels.add(LabelProfile.of(heldOut));
            }
            if (table.column(sample.name()).orElseThrow().varies()) {
                last.ifPresent(night -> findings.addAll(night.findingsIn(sample, table, timeline, hasUnseenRows)));
            } else {
                findings.add(Finding.refusal(
                                "constant " + sample.name(), "the label %s is the same in all rows", sample.name())
                        .as(Finding.Severity.REFUSAL_IF_NEW));
            }
        }
        return table;
    }

    private static Stream<String> features(SavedRun run) {
        return Optional.ofNullable(run.preparation()).stream()
                .flatMap(own -> own.columns().stream())
                .map(column -> column.name());
    }

    private Result conclude(TableProfile table, RunDirectory run) throws IOException {
        last.ifPresent(night -> findings.addAll(
                0,
                table.findingsSince(
                        night.profile().table(),
                        features(night.first()).distinct().toList(),
                        night.unimportant())));
        List<Finding.Failure> accepted =
                last.map(night -> night.profile().failed()).orElse(List.of());
        List<Finding.Failure> failed = findings.stream()
                .filter(finding -> finding.refuses(List.of()))
                .map(finding -> finding.remembered(accepted))
                .toList();
        new NightProfile(NightProfile.FORMAT, table, labels, failed).write(run);

        return new Result(
                findings.stream()
                        .filter(finding -> finding.refuses(accepted))
                        .map(Finding::text)
                        .toList(),
                findings.stream()
                        .filter(finding -> !finding.refuses(accepted))
                        .map(Finding::text)
                        .toList(),
                last.map(night -> table.changesSince(night.profile().table())).orElse(List.of()));
    }
}
