package org.quorumsgd.report.nights;

import java.util.List;

/** What is compared between nights. */
enum NightMeasure {
    TEST_ERROR("test error", "test_error", true, 0.05),
    VALIDATION_ERROR("validation error", "validation_error", true, 0.05),
    TEST_LOSS("test loss", "test_loss", true, 0.05),
    VALIDATION_LOSS("validation loss", "validation_loss", true, 0.05),
    TRAIN_LOSS("train loss", "train_loss", true, 0.05),
    SPREAD("spread", "spread", true, 0.25),
    /** Of all runs together, each relative to its group's earlier mean: it is the machine or the code that is slow. */
    SPEED("examples/s", "images_per_second", false, 0.2);

    /** What a run is for; the first that is measured counts. */
    static final List<NightMeasure> RESULTS =
            List.of(TEST_ERROR, VALIDATION_ERROR, TEST_LOSS, VALIDATION_LOSS, TRAIN_LOSS);

    /** What a reader calls it. */
    final String label;

    /** Of batch.csv. */
    final String column;

    final boolean higherIsWorse;

    /** Smallest change that anybody would act on, relative to the earlier mean; below it none is named, however certain. */
    final double smallestEffect;

    NightMeasure(String label, String column, boolean higherIsWorse, double smallestEffect) {
        this.label = label;
        this.column = column;
        this.higherIsWorse = higherIsWorse;
        this.smallestEffect = smallestEffect;
    }

    /** That of a night. */
    static NightMeasure result(Night night) {
        return RESULTS.stream()
                .filter(measure -> night.runs().stream()
                        .anyMatch(run -> run.isDone() && run.values().containsKey(measure.column)))
                .findFirst()
                .orElse(TRAIN_LOSS);
    }
}
