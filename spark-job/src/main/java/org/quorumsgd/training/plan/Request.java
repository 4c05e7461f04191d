package org.quorumsgd.training.plan;

import java.util.List;
import java.util.Optional;
import org.quorumsgd.config.ChosenSetting;
import org.quorumsgd.config.Configuration;

/**
 * What a command or a fit asks the {@link Planner} for.
 *
 * @param choices those of the configuration's settings that a {@link Draft} has chosen
 * @param output the directory that holds the run's directory
 * @param resumes whether the run continues if it exists
 * @param replay the directory of a run whose order of commits is repeated
 */
public record Request(
        Configuration configuration,
        List<ChosenSetting> choices,
        String output,
        String id,
        boolean resumes,
        Optional<String> replay) {

    public static Request of(Configuration configuration, String output, String id) {
        return new Request(configuration, List.of(), output, id, false, Optional.empty());
    }

    public Request resuming() {
        return new Request(configuration, choices, output, id, true, replay);
    }

    public Request replaying(Optional<String> run) {
        return new Request(configuration, choices, output, id, resumes, run);
    }
}
