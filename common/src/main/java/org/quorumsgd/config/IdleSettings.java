package org.quorumsgd.config;

import java.util.ArrayList;
import java.util.List;

/** Settings without effect that no {@link Belonging} describes, because that would also merge the runs of a batch. */
final class IdleSettings {
    private final Configuration configuration;
    private final List<String> warnings = new ArrayList<>();

    private IdleSettings(Configuration configuration) {
        this.configuration = configuration;
    }

    static List<String> of(Configuration configuration) {
        IdleSettings settings = new IdleSettings(configuration);
        if (configuration.value(Keys.PROBLEM) == ProblemName.IMAGES) {
            settings.ofModel();
            settings.ofData();
        }
        return settings.warnings;
    }

    private void ofModel() {
        ModelPreset preset = configuration.value(Keys.MODEL_PRESET);
        idle(preset != ModelPreset.MLP && preset != ModelPreset.TABLE, Keys.MODEL_PRESET, Keys.MODEL_HIDDEN);
        idle(
                preset != ModelPreset.BOFFI_CNN,
                Keys.MODEL_PRESET,
                Keys.MODEL_CHANNELS,
                Keys.MODEL_FULLY_CONNECTED,
                Keys.MODEL_BATCH_NORM);
        idle(preset != ModelPreset.RESNET, Keys.MODEL_PRESET, Keys.MODEL_WIDTH);
        idle(!configuration.selectsByValidation(), Keys.SELECTION_KEEP, Keys.SELECTION_METRIC);
        statedAtDefault(Keys.MODEL_QUANTILES, TrainingLoss.QUANTILE);
        statedAtDefault(Keys.MODEL_TWEEDIE_POWER, TrainingLoss.TWEEDIE);
    }

    /** Whoever states the usual parameters of a loss wants that loss, unless the file lists the defaults of most keys. */
    private void statedAtDefault(Key<?> key, TrainingLoss loss) {
        if (configuration.states(key)
                && configuration.value(key).equals(key.defaultValue())
                && configuration.value(Keys.MODEL_LOSS) != loss
                && !configuration.statesMostKeys()) {
            warn(key, Keys.MODEL_LOSS);
        }
    }

    private void ofData() {
        if (configuration.value(Keys.DATA_FORMAT) != DataFormat.TABLE) {
            return;
        }
        idle(true, Keys.DATA_FORMAT, Keys.DATA_TRAIN_LIMIT, Keys.DATA_TRAIN_DRAW);
        SplitBy by = configuration.value(Keys.DATA_SPLIT_BY).orElse(SplitBy.RANDOM);
        for (Key<Double> share : List.of(Keys.DATA_TEST_FRACTION, Keys.DATA_VALIDATION_FRACTION)) {
            idle(by == SplitBy.NONE && configuration.value(share) > 0, Keys.DATA_SPLIT_BY, share);
        }
        if (configuration.value(Keys.DATA_TEST_FRACTION) > 0
                && by != SplitBy.FEATURES
                && configuration.behaviour().has(BehaviourChange.RANDOM_SPLIT)) {
            for (var given : List.of(Keys.DATA_TEST_PATH, Keys.DATA_SPLIT_COLUMN)) {
                idle(configuration.value(given).isPresent(), given, Keys.DATA_TEST_FRACTION);
            }
        }
    }

    private void idle(boolean condition, Key<?> cause, Key<?>... keys) {
        for (Key<?> key : keys) {
            if (condition
                    && configuration.states(key)
                    && !configuration.value(key).equals(key.defaultValue())) {
                warn(key, cause);
            }
        }
    }

    private void warn(Key<?> key, Key<?> cause) {
        warnings.add(
                Secrets.masked(key.name() + " has no effect with " + cause.name() + " = " + configuration.json(cause)));
    }
}
