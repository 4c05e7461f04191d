package org.quorumsgd.plan;

import java.util.List;
import java.util.stream.Stream;
import org.quorumsgd.config.ChosenSetting;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.Keys;

/**
 * What an estimator asks the {@link Planner} for.
 *
 * @param origin names the estimator in problems
 * @param stated assignments {@code key=value} of its columns and parameters
 * @param hasClasses whether the label's values are classes
 */
public record FitRequest(String origin, List<String> stated, boolean hasClasses) {
    static final ChosenSetting NO_TEST_ROWS =
            ChosenSetting.of(Keys.DATA_TEST_FRACTION, 0, "The caller of fit keeps the test rows.");

    /** Returns the settings that are known before a table is read, and throws if they are invalid. */
    public Configuration ofTable() {
        return TableChoices.of(this, TableChoices.FEWEST_TO_SPLIT).configuration();
    }

    /** Returns those that are known before images are read, which include the model and its backend. */
    public Configuration ofImages() {
        return ImageRecipe.isResidual(own())
                ? with(List.of("model.preset=resnet")).own()
                : own();
    }

    public FitRequest with(List<String> more) {
        return new FitRequest(
                origin, Stream.concat(more.stream(), stated.stream()).toList(), hasClasses);
    }

    Configuration own() {
        return ConfigurationLoader.fromOverrides(stated);
    }
}
