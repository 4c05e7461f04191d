package org.quorumsgd.training.workload;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorumsgd.backend.saved.SavedRun;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.config.SplitBy;
import org.quorumsgd.data.reading.Precedent;
import org.quorumsgd.data.split.TableSplit;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.run.SeenRows;
import org.quorumsgd.run.SplitRule;
import org.quorumsgd.store.HadoopDirectory;

/**
 * The run that a warm start continues. Of a run with a final training that is the final model. But a run that has a final training itself
 * continues each model from its counterpart, so that its first model has never seen a held-out row.
 *
 * @param split the rule that the warm start inherits
 */
record EarlierRun(SavedRun run, Optional<SplitRule> split, SeenRows seen) {
    /** So many rows may be corrected or deleted without a warning. */
    private static final double FEW = 0.05;

    /**
     * Opens the run in {@code start.from}, if that is set.
     *
     * @throws InvalidInputException if that is no finished run
     */
    static Optional<EarlierRun> of(Configuration configuration, org.apache.hadoop.conf.Configuration hadoop) {
        try {
            Optional<String> path = configuration.value(Keys.START_FROM);
            if (configuration.startsFromLastNight()
                    && !HadoopDirectory.of(hadoop, path.orElseThrow()).exists()) {
                throw InvalidInputException.of("Invalid " + Keys.START_FROM.name() + ": " + path.get()
                        + " (expected the directory of a run; only batch --date has nights)");
            }
            if (path.isEmpty()) {
                return Optional.empty();
            }
            SavedRun named = SavedRun.openUnfinished(path.get(), hadoop, List.of());
            return Optional.of(of(
                    configuration,
                    configuration.value(Keys.START_FROM_UNFINISHED)
                            ? named
                            : named.finished(Keys.START_FROM_UNFINISHED.name() + " = true")));
        } catch (IOException e) {
            throw ChosenNetwork.unreadable(configuration, e);
        }
    }

    private static EarlierRun of(Configuration configuration, SavedRun named) throws IOException {
        SavedRun first = named.firstRun(List.of());

        SavedRun last = named.continuedRun();
        if (configuration.value(Keys.SELECTION_REFIT)
                || last.directory().path().equals(first.directory().path())) {
            return of(first);
        }
        // The final model can only be judged on rows that are newer than all of its own.
        double newer = Math.nextUp(first.seenRows().last());
        Optional<SplitRule> split = first.split()
                .filter(rule -> rule.by() == SplitBy.TIME
                        && Double.isFinite(newer)
                        && drawsAllParts(first.configuration())
                        && drawsAllParts(configuration))
                .map(rule -> rule.from(newer, Double.POSITIVE_INFINITY));
        return new EarlierRun(last, split.or(last::split), SeenRows.UNKNOWN);
    }

    private static boolean drawsAllParts(Configuration configuration) {
        return configuration.value(Keys.DATA_TEST_PATH).isEmpty()
                && configuration.value(Keys.DATA_SPLIT_COLUMN).isEmpty();
    }

    /** Returns how a warm start reads and splits its table. The type of a column that was empty is detected anew. */
    Precedent precedent() {
        return Precedent.inherited(run.reading().map(all -> all.without(run.emptyColumns())), split);
    }

    /** Returns the SHA-256 of its model and of any preparation, by their paths below {@code start.from}. */
    Map<String, String> sha256(Configuration later) {
        Map<String, String> sha256 = new LinkedHashMap<>();
        Stream.concat(
                        Stream.of(run.card().file()),
                        Stream.ofNullable(run.preparation()).map(any -> Preprocessing.FILE))
                .forEach(file -> sha256.put(later.value(Keys.START_FROM).orElseThrow() + "/" + file, run.sha256(file)));
        return sha256;
    }

    /** Returns whether the earlier model has the layers, the constraints, the loss and the labels of a configuration. */
    boolean hasModelOf(Configuration configuration) {
        return Stream.<Key<?>>of(
                        Keys.MODEL_HIDDEN,
                        Keys.DATA_MONOTONE_CONSTRAINTS,
                        Keys.MODEL_LOSS,
                        Keys.DATA_LABEL_COLUMN,
                        Keys.DATA_LABEL_COLUMNS)
                .allMatch(key -> run.configuration().value(key).equals(configuration.value(key)));
    }

    private static EarlierRun of(SavedRun run) throws IOException {
        return new EarlierRun(run, run.split(), run.seenRows());
    }

    /**
     * Whether the held-out rows of a warm start are unseen.
     *
     * @param seen what the run records
     * @param warnings why they may not be, although the split is inherited
     */
    record Leaks(SeenRows seen, List<String> warnings) {
        static Leaks none(SeenRows seen) {
            return new Leaks(seen, List.of());
        }
    }

    Leaks leaks(TableSplit fitted, SeenRows rows) {
        SplitRule rule = fitted.rule();
        SeenRows leaking = rows.leakingUntil(rule.by() == SplitBy.TIME ? rows.last() : Double.POSITIVE_INFINITY);
        if (fitted.notInherited().isPresent()) {
            return new Leaks(leaking, List.of());
        }
        Optional<String> changes = rule.hashesWholeRows() ? changes(rule, rows) : Optional.empty();
        if (changes.isPresent()) {
            return new Leaks(
                    leaking,
                    List.of("Rows are held out by a hash of their values, and " + changes.get()
                            + ". Rows whose values have changed may now be held out although they were trained on, which makes figures too good and intervals too narrow; name a "
                            + Keys.DATA_ID_COLUMN.name()));
        }
        boolean draws = rule.testFraction() + rule.validationFraction() > 0;
        return draws && rule.trainingEnd() <= seen.leakedUntil()
                ? new Leaks(
                        rows.leakingUntil(seen.leakedUntil()),
                        List.of(
                                "An ancestor of the run in " + Keys.START_FROM.name()
                                        + " had another split, so the validation and test figures may be too good; a cold start ends this"))
                : Leaks.none(rows);
    }

    private Optional<String> changes(SplitRule rule, SeenRows rows) {
        double missing = seen.shareMissingIn(rows);
        if (Double.isNaN(missing)) {
            return rule.columns().stream()
                    .filter(name -> rule.by() == SplitBy.RANDOM)
                    .filter(name ->
                            run.reading().flatMap(reading -> reading.of(name)).isEmpty())
                    .findFirst()
                    .map(name -> "it is not known whether those of unused columns such as " + PlainLine.of(name)
                            + " have stayed");
        }
        return missing > FEW
                ? Optional.of("about " + Math.round(100 * missing) + " % of the rows of the run in "
                        + Keys.START_FROM.name() + " have changed or are gone")
                : Optional.empty();
    }
}
