package org.quorumsgd.training.plan;

import java.util.List;
import java.util.stream.Stream;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.ModelPreset;
import org.quorumsgd.config.Setting;

/**
 * What an estimator asks the {@link Planner} for.
 *
 * @param stated its columns and parameters
 * @param hasClasses whether the label's values are classes
 */
public record FitRequest(List<Setting> stated, boolean hasClasses) {
    public static final Setting NO_TEST_ROWS =
            Setting.of(Keys.DATA_TEST_FRACTION, 0.0, "The caller of fit keeps the test rows.");

    /** Returns the settings that are known before a table is read, and throws if they are invalid. */
    public Configuration ofTable() {
        return TableChoices.of(this, TableChoices.FEWEST_TO_SPLIT).configuration();
    }

    /** Returns those that are known before images are read, which include the model and its backend. */
    public Configuration ofImages() {
        return ImageRecipe.isResidual(own())
                ? with(List.of(Setting.of(Keys.MODEL_PRESET, ModelPreset.RESNET)))
                        .own()
                : own();
    }

    public FitRequest with(List<Setting> more) {
        return new FitRequest(Stream.concat(more.stream(), stated.stream()).toList(), hasClasses);
    }

    Configuration own() {
        return ConfigurationLoader.partial(stated);
    }
}
