package org.quorumsgd.training.plan;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorumsgd.config.ChosenSetting;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Setting;

/**
 * A configuration in the making: the chosen settings lie below what the user has stated.
 *
 * @param source names the data
 */
public record Draft(List<Setting> source, List<Setting> choices, List<Setting> stated) {
    public Configuration configuration() {
        return ConfigurationLoader.from(
                Stream.concat(source.stream(), choices.stream()).toList(), stated);
    }

    /** Returns the request for a new run, with the choices that the user has not overridden. */
    public Request request(String output, String id) {
        Configuration configuration = configuration();
        Configuration own = own();
        List<ChosenSetting> kept = choices.stream()
                .filter(choice -> !own.states(choice.key()))
                .map(choice -> choice.chosenIn(configuration))
                .toList();
        return new Request(configuration, kept, output, id, false, Optional.empty());
    }

    Configuration own() {
        return ConfigurationLoader.partial(stated);
    }

    Draft with(ChosenAgents agents) {
        Stream<Setting> others = choices.stream().filter(choice -> !choice.key().equals(Keys.AGENTS));
        return new Draft(
                source, Stream.concat(Stream.of(agents.setting()), others).toList(), stated);
    }

    /** Returns a draft that can be loaded before its agents are chosen, although their default is no multiple of the stated groups. */
    Draft loadable() {
        int groups = own().value(Keys.GROUPS);
        return Keys.AGENTS.defaultValue() % groups == 0 ? this : with(new ChosenAgents(groups, "one for each group"));
    }
}
