package org.quorumsgd.score;

import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.commons.lang3.StringUtils;
import org.quorumsgd.backend.python.TrainedModule;
import org.quorumsgd.backend.saved.SavedRun;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.data.table.scan.CodeDetection;
import org.quorumsgd.model.features.BinnedNumber;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.features.RecordLayout;
import org.quorumsgd.model.features.Transform;
import org.quorumsgd.predict.Background;
import org.quorumsgd.run.HeldOutProfile;
import org.quorumsgd.run.MissingShares;

/**
 * What a run knows of its training values beside its preprocessing.
 *
 * @param missing the share of the training rows without a value, by column; it lacks the columns of which that is not known
 * @param time the run's time column
 * @param exempt the columns about which nothing is to be said, perhaps with {@link #PREDICTION}
 */
public record TrainingValues(
        Map<String, Double> missing, Optional<String> time, HeldOutProfile heldOut, Set<String> exempt) {
    static final String PREDICTION = "prediction";
    static final TrainingValues UNKNOWN = new TrainingValues(Map.of(), Optional.empty());

    public TrainingValues(Map<String, Double> missing, Optional<String> time) {
        this(missing, time, HeldOutProfile.UNKNOWN, Set.of());
    }

    /**
     * Reads them with the profile of the held-out rows.
     *
     * @param evaluated the run that has held rows out, of which {@code run} may be the final training
     * @throws InvalidInputException if an exempt column is not the model's
     */
    public static TrainingValues of(SavedRun run, SavedRun evaluated, List<String> exempt) throws IOException {
        List<String> names = Stream.concat(
                        Stream.concat(Stream.of(PREDICTION), TrainedModule.inputsOf(run).stream()),
                        Stream.ofNullable(run.preparation())
                                .flatMap(preprocessing -> preprocessing.columns().stream())
                                .map(Column::name))
                .distinct()
                .toList();
        for (String name : exempt) {
            if (!names.contains(name)) {
                throw InvalidInputException.of(PlainLine.of("Invalid --exempt: " + name + " (expected one of "
                        + StringUtils.abbreviate(String.join(", ", names), 300) + ")"));
            }
        }
        TrainingValues own = of(run);
        return new TrainingValues(
                own.missing,
                own.time,
                evaluated.directory().has(HeldOutProfile.FILE)
                        ? HeldOutProfile.fromJson(
                                path(evaluated, HeldOutProfile.FILE), bytes(evaluated, HeldOutProfile.FILE))
                        : HeldOutProfile.UNKNOWN,
                Set.copyOf(exempt));
    }

    Optional<HeldOutProfile.Values> heldOut(Column column) {
        return Optional.ofNullable(heldOut.columns().get(column.name()));
    }

    /** @throws InvalidInputException if one of the run's files is damaged */
    public static TrainingValues of(SavedRun run) throws IOException {
        Preprocessing preprocessing = run.preparation();
        if (preprocessing == null) {
            return UNKNOWN;
        }
        return new TrainingValues(
                run.directory().has(MissingShares.FILE)
                        ? MissingShares.fromJson(path(run, MissingShares.FILE), bytes(run, MissingShares.FILE))
                                .shares()
                        : estimated(run, preprocessing),
                run.configuration().value(Keys.DATA_TIME_COLUMN));
    }

    /** Without that file, the table preset still knows which columns had gaps, and a few rows. The estimate errs upwards, by two standard errors. */
    private static Map<String, Double> estimated(SavedRun run, Preprocessing preprocessing) throws IOException {
        List<float[]> rows = run.directory().has(Background.FILE)
                ? Background.fromJson(path(run, Background.FILE), bytes(run, Background.FILE), preprocessing)
                        .records()
                : List.of();
        RecordLayout layout = preprocessing.layout();
        Map<String, Double> shares = new HashMap<>();
        for (int i = 0; i < preprocessing.columns().size(); i++) {
            Column column = preprocessing.columns().get(i);
            if (hadNoGaps(column.transform())) {
                shares.put(column.name(), 0.0);
            } else if (!rows.isEmpty()) {
                double missing = 0;
                for (float[] row : rows) {
                    missing += layout.status(i, row, 0) == Column.Status.MISSING ? 1 : 0;
                }
                shares.put(column.name(), Math.min(1, missing / rows.size() + 1 / Math.sqrt(rows.size())));
            }
        }
        return shares;
    }

    private static boolean hadNoGaps(Transform transform) {
        return transform instanceof Transform.Offset
                || (transform instanceof Transform.Lookup lookup && !lookup.gaps())
                || (transform instanceof Transform.Bins bins
                        && !bins.binned().isEmpty()
                        && bins.binned().stream().noneMatch(BinnedNumber::gaps));
    }

    /** Returns whether later rows are expected to leave the training range, by any distance. */
    boolean movesOn(Column column) {
        return column.isDate() || time.equals(Optional.of(column.name())) || CodeDetection.isNameOfACode(column.name());
    }

    private static String path(SavedRun run, String file) {
        return run.directory().path() + "/" + file;
    }

    private static byte[] bytes(SavedRun run, String file) throws IOException {
        try (InputStream in = run.directory().open(file)) {
            return in.readAllBytes();
        }
    }
}
