package org.quorumsgd.training.gate;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.quorumsgd.backend.saved.SavedRun;
import org.quorumsgd.config.SplitBy;
import org.quorumsgd.migration.StoredFile;
import org.quorumsgd.run.EvaluationReport;
import org.quorumsgd.run.Json;
import org.quorumsgd.run.SplitRule;
import org.quorumsgd.run.TimeColumn;
import org.quorumsgd.store.RunDirectory;

/**
 * What the gate has measured in a night, for later nights to compare with: {@code gate.json}. Profiles count the sampled rows.
 *
 * @param rows the number of rows that have a label; 0 if it is not known
 * @param time the time column, or an empty text
 * @param periods the rows that have a time. After a split by time their fits are those of all rows, and otherwise of the held-out ones.
 * @param heldOut the model's fit on all held-out rows, by label
 * @param accepted the gross changes of its newest rows
 */
record NightRecord(
        int format,
        long rows,
        String time,
        Profile table,
        List<Period> periods,
        Map<String, Fit> heldOut,
        Set<String> classes,
        Fingerprints fingerprints,
        List<Change> accepted) {
    static final String FILE = "gate.json";
    static final int FORMAT = StoredFile.GATE.newest();

    private static final int PERIODS = 32;

    /** Returns the record of a night without a table. */
    static NightRecord ofSize(long rows) {
        return new NightRecord(
                FORMAT, rows, "", Profile.EMPTY, List.of(), Map.of(), Set.of(), Fingerprints.NONE, List.of());
    }

    static NightRecord of(Night night, List<Finding> findings) {
        Sample sample = night.sample();
        List<Period> periods = new ArrayList<>();
        double[] starts = starts(sample.times());
        for (int i = 0; i + 1 < starts.length; i++) {
            Sample own = sample.where(new Period(starts[i], starts[i + 1], Profile.EMPTY, Map.of())::has);
            periods.add(
                    new Period(starts[i], starts[i + 1], profile(night, own), fits(night, fitted(own, night.split()))));
        }
        return new NightRecord(
                FORMAT,
                night.rows(),
                night.time().map(TimeColumn::name).orElse(""),
                profile(night, sample),
                periods,
                fits(night, sample.where(Sample.Example::heldOut)),
                night.classes(),
                Fingerprints.of(sample, night.own(), night.labels()),
                findings.stream().flatMap(finding -> finding.lasting().stream()).toList());
    }

    /** Returns the rows of a period that its fits describe. */
    static Sample fitted(Sample period, SplitRule split) {
        return period.where(row -> split.by() == SplitBy.TIME || row.heldOut());
    }

    /** Divides times into periods of about equally many rows. The newest time has its own, because its rows may not be complete. */
    private static double[] starts(double[] times) {
        if (times.length == 0) {
            return times;
        }
        double newest = times[times.length - 1];
        return DoubleStream.concat(
                        IntStream.range(0, PERIODS).mapToDouble(i -> times[i * times.length / PERIODS]),
                        DoubleStream.of(newest, Math.nextUp(newest)))
                .distinct()
                .toArray();
    }

    private static Profile profile(Night night, Sample rows) {
        Profile all = rows.profile();
        Map<String, ColumnProfile> own = new LinkedHashMap<>(all.columns());
        own.keySet().retainAll(night.own());
        return new Profile(all.rows(), all.repeats(), own);
    }

    private static Map<String, Fit> fits(Night night, Sample rows) {
        Map<String, Fit> fits = new TreeMap<>();
        night.predictions(Sample.Example::tonight).forEach(label -> fits.put(label.name(), label.fit(rows)));
        return fits;
    }

    /** Returns the time just after the newest row's, or NaN. */
    double end() {
        return periods.stream().mapToDouble(Period::until).max().orElse(Double.NaN);
    }

    /** Returns the time of the oldest row, or NaN. */
    double start() {
        return periods.stream().mapToDouble(Period::from).min().orElse(Double.NaN);
    }

    void write(RunDirectory run) throws IOException {
        run.write(FILE, out -> out.write(Json.PLAIN.writeValueAsBytes(this)));
    }

    /** Reads the record of a run, whichever release wrote it. */
    static NightRecord of(SavedRun run, Optional<EvaluationReport> evaluation) throws IOException {
        JsonNode json =
                run.directory().has(FILE) ? Json.PLAIN.readTree(run.directory().read(FILE)) : Json.PLAIN.missingNode();
        if (json.isMissingNode() || StoredFile.GATE.migrate(run.directory() + "/" + FILE, json)) {
            return FormerRecord.of(run.firstRun(List.of()), json, evaluation);
        }
        return Json.PLAIN.treeToValue(json, NightRecord.class);
    }
}
