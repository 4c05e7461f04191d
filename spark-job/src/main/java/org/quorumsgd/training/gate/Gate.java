package org.quorumsgd.training.gate;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.spark.sql.SparkSession;
import org.quorumsgd.backend.saved.SavedRun;
import org.quorumsgd.run.Summary;
import org.quorumsgd.store.RunDirectory;
import org.quorumsgd.training.delivery.Objections;
import org.quorumsgd.training.plan.PlannedRun;
import org.quorumsgd.training.workload.AssignedRows;
import org.quorumsgd.training.workload.Workload;

/**
 * Looks for accidents in a finished run, by comparing its data and its model with those of the last good night.
 *
 * <p>Each group of tests holds its own thresholds:
 *
 * <ul>
 *   <li>{@link RowChecks} and {@link ColumnChecks} compare the rows that both nights have. {@link Change.Kind} says
 *       how large a change of a column must be.
 *   <li>{@link NewRowChecks} compares the new rows with earlier periods.
 *   <li>{@link ModelChecks} applies the last good model to tonight's rows.
 *   <li>{@link GainChecks} compares the two models, and looks for leaks.
 *   <li>{@link SummaryChecks} compares the held-out figures of models whose predictions the gate cannot compute.
 * </ul>
 */
public final class Gate {
    private Gate() {}

    /** Checks a run, and stores with it what later nights will compare with. */
    public static Objections check(SparkSession session, PlannedRun plan, Optional<RunDirectory> lastGood)
            throws IOException {
        RunDirectory run = plan.existingDirectory();
        Workload workload = plan.experiment().workload();
        Summary summary = run.summary().orElseThrow();
        SavedRun tonight = saved(run, plan).firstRun(List.of());
        Optional<SavedRun> earlier = lastGood.isEmpty() ? Optional.empty() : Optional.of(saved(lastGood.get(), plan));
        Optional<LastGood> last =
                earlier.isEmpty() ? Optional.empty() : Optional.of(LastGood.of(earlier.get(), tonight));

        List<Finding> findings = new ArrayList<>();
        SummaryChecks.notFinite(summary).ifPresent(findings::add);
        Optional<AssignedRows> table = workload.assignedRows(session);
        if (table.isPresent()) {
            boolean hasClasses = tonight.preparation() == null
                    ? summary.validationError() != null || summary.testError() != null
                    : !tonight.preparation().classes().isEmpty();
            Night night = new SamplePass(table.get(), tonight, last)
                    .night(
                            earlier.isEmpty()
                                    ? earlier
                                    : Optional.of(earlier.get().firstRun(List.of())),
                            hasClasses);
            findings.addAll(findings(night, last));
            NightRecord.of(night, findings).write(run);
        } else {
            last.flatMap(good -> RowChecks.ofSize(workload.examplesPerEpoch(), good.record()))
                    .ifPresent(findings::add);
            NightRecord.ofSize(workload.examplesPerEpoch()).write(run);
        }
        if (tonight.preparation() == null && lastGood.isPresent()) {
            lastGood.get()
                    .summary()
                    .flatMap(before -> SummaryChecks.muchWorse(summary, before))
                    .ifPresent(findings::add);
        }
        return new Objections(texts(findings, Finding::refuses), texts(findings, finding -> !finding.refuses()));
    }

    static List<Finding> findings(Night night, Optional<LastGood> lastGood) {
        List<Finding> findings = new ArrayList<>(ColumnChecks.constantLabels(night, lastGood));
        if (lastGood.isPresent() && findings.stream().noneMatch(Finding::refuses)) {
            LastGood last = lastGood.get();
            Overlap overlap = Overlap.of(night, last);
            ColumnChecks columns = new ColumnChecks(night, last, overlap);
            findings.addAll(RowChecks.of(night, last.record(), overlap));
            findings.addAll(columns.findings());
            findings.addAll(NewRowChecks.of(night, last, overlap));
            findings.addAll(new ModelChecks(night, last, overlap).findings());
            findings.addAll(new GainChecks(night, last, columns.changes()).findings());
        }
        return findings;
    }

    /** An accident that shifts all columns would otherwise fill pages. */
    private static List<String> texts(List<Finding> findings, Predicate<Finding> wanted) {
        int most = 8;
        List<String> texts =
                findings.stream().filter(wanted).map(Finding::text).distinct().toList();
        return texts.size() <= most
                ? texts
                : Stream.of(
                                texts.subList(0, most - 2),
                                List.of((texts.size() - most) + " more findings"),
                                texts.subList(texts.size() - 2, texts.size()))
                        .flatMap(List::stream)
                        .toList();
    }

    private static SavedRun saved(RunDirectory run, PlannedRun plan) throws IOException {
        return SavedRun.openUnfinished(run.path().toString(), plan.hadoop(), List.of());
    }
}
