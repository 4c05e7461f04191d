package org.quorumsgd.run;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A run in one object: {@code summary.json}. What each number is, {@link BatchTable} says of its column of the same name. Null means not
 * measured, or written by an older version; a diverged run may carry NaN or infinities.
 *
 * @param testError where numbers are predicted, the part of their variance that is left
 * @param testMeasures the task's metrics of the reported model on the test split, by their keys, such as {@code roc_auc} or {@code rmse}
 * @param delivered which model the hash, the saved files and the validation and test metrics belong to
 * @param beatsConstant whether that model is better than a constant prediction; see {@code evaluation.json}
 * @param validationMeasures the same metrics as {@code testMeasures} on the validation split, by which a batch can rank its runs
 * @param usefulAgents the median of that column of {@code rounds.csv}
 * @param faults null if there were none
 */
public record Summary(
        RunStatus status,
        String algorithm,
        int agents,
        long rounds,
        long steps,
        @JsonProperty @Nullable Double epochs,
        @JsonProperty @Nullable Double trainLoss,
        @JsonProperty @Nullable Double validationLoss,
        @JsonProperty @Nullable Double validationError,
        @JsonProperty @Nullable Double testLoss,
        @JsonProperty @Nullable Double testError,
        @JsonProperty @Nullable Double spread,
        @JsonProperty @Nullable Double imagesPerSecond,
        @JsonProperty @Nullable Double overheadFraction,
        @JsonProperty @Nullable Double evaluationFraction,
        double seconds,
        @JsonProperty @Nullable String quorumSha256,
        @JsonProperty @Nullable Double meanStaleness,
        @JsonProperty @Nullable Double rmsStaleness,
        @JsonProperty @Nullable Integer largestStaleness,
        @JsonProperty @Nullable Double implicitMomentum,
        @JsonProperty @Nullable Double implicitMomentumError,

        @JsonProperty @JsonInclude(JsonInclude.Include.NON_EMPTY)
        Map<String, Double> testMeasures,

        @JsonProperty @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
        DeliveredModel delivered,

        @JsonProperty @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
        Boolean beatsConstant,

        @JsonProperty @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
        TimeParts time,

        @JsonProperty @JsonInclude(JsonInclude.Include.NON_EMPTY)
        Map<String, Double> validationMeasures,

        @JsonProperty @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
        Double usefulAgents,

        @JsonProperty @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
        Faults faults) {

    public Summary {
        Objects.requireNonNull(status, "status");
        Objects.requireNonNull(algorithm, "algorithm");
        testMeasures = ordered(testMeasures);
        validationMeasures = ordered(validationMeasures);
    }

    private static Map<String, Double> ordered(@Nullable Map<String, Double> measures) {
        return measures == null ? Map.of() : Collections.unmodifiableMap(new LinkedHashMap<>(measures));
    }

    /** Makes a summary that says nothing about the delivered model. */
    public Summary(
            RunStatus status,
            String algorithm,
            int agents,
            long rounds,
            long steps,
            @Nullable Double epochs,
            @Nullable Double trainLoss,
            @Nullable Double validationLoss,
            @Nullable Double validationError,
            @Nullable Double testLoss,
            @Nullable Double testError,
            @Nullable Double spread,
            @Nullable Double imagesPerSecond,
            @Nullable Double overheadFraction,
            @Nullable Double evaluationFraction,
            double seconds,
            @Nullable String quorumSha256,
            @Nullable Double meanStaleness,
            @Nullable Double rmsStaleness,
            @Nullable Integer largestStaleness,
            @Nullable Double implicitMomentum,
            @Nullable Double implicitMomentumError,
            Map<String, Double> testMeasures) {
        this(
                status,
                algorithm,
                agents,
                rounds,
                steps,
                epochs,
                trainLoss,
                validationLoss,
                validationError,
                testLoss,
                testError,
                spread,
                imagesPerSecond,
                overheadFraction,
                evaluationFraction,
                seconds,
                quorumSha256,
                meanStaleness,
                rmsStaleness,
                largestStaleness,
                implicitMomentum,
                implicitMomentumError,
                testMeasures,
                null,
                null,
                null,
                Map.of(),
                null,
                null);
    }

    /** The same of a run that has another status by now. */
    public Summary with(RunStatus newStatus) {
        return new Summary(
                newStatus,
                algorithm,
                agents,
                rounds,
                steps,
                epochs,
                trainLoss,
                validationLoss,
                validationError,
                testLoss,
                testError,
                spread,
                imagesPerSecond,
                overheadFraction,
                evaluationFraction,
                seconds,
                quorumSha256,
                meanStaleness,
                rmsStaleness,
                largestStaleness,
                implicitMomentum,
                implicitMomentumError,
                testMeasures,
                delivered,
                beatsConstant,
                time,
                validationMeasures,
                usefulAgents,
                faults);
    }

    /**
     * Returns the values that stand for the whole run in place of the last ones of {@code rounds.csv}. NaN is a metric of a best model that was
     * not measured: the table's last one belongs to another model.
     */
    public Map<Column, Double> finalValues() {
        Map<Column, Double> values = new LinkedHashMap<>();
        BiConsumer<Column, @Nullable Double> put = (column, value) -> {
            if (value != null) {
                values.put(column, value);
            }
        };
        Double unknown = delivered != null && delivered.best() ? (Double) Double.NaN : null;
        put.accept(RoundsTable.VALIDATION_LOSS, validationLoss == null ? unknown : validationLoss);
        put.accept(RoundsTable.VALIDATION_ERROR, validationError == null ? unknown : validationError);
        put.accept(RoundsTable.TEST_LOSS, testLoss == null ? unknown : testLoss);
        put.accept(RoundsTable.TEST_ERROR, testError == null ? unknown : testError);
        put.accept(RoundsTable.ROUND, (double) rounds);
        put.accept(RoundsTable.STEP, (double) steps);
        put.accept(RoundsTable.EPOCH, epochs);
        put.accept(RoundsTable.TRAIN_LOSS, trainLoss);
        put.accept(RoundsTable.SPREAD, spread);
        put.accept(RoundsTable.WALL_SECONDS, seconds);
        put.accept(RoundsTable.IMAGES_PER_SECOND, imagesPerSecond);
        return values;
    }

    /** Returns the properties of the file, for pages. */
    public Map<String, @Nullable Object> forPage() {
        return Json.properties(this);
    }

    public byte[] toJson() {
        return Json.pretty(this);
    }

    /** Reads what {@link #toJson} wrote; properties of later versions are passed over. */
    public static Summary fromJson(String file, byte[] json) {
        return Json.read(file, json, Summary.class);
    }
}
