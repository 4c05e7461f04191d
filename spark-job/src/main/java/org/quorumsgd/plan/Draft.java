package org.quorumsgd.plan;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorumsgd.config.ChosenSetting;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.Keys;

/**
 * A configuration in the making: the chosen settings lie below what the user has stated.
 *
 * @param origin names it in problems
 * @param source HOCON that names the data
 * @param stated assignments {@code key=value}
 */
public record Draft(String origin, String source, List<ChosenSetting> choices, List<String> stated) {

    /** Returns the text that {@code init} writes. */
    public String text() {
        return source + "\n" + ChosenSetting.render(choices);
    }

    public Configuration configuration() {
        return ConfigurationLoader.fromText(text(), origin, stated);
    }

    /** Returns the request for a new run, with the choices that the user has not overridden. */
    public Request request(String output, String id) {
        Configuration configuration = configuration();
        Configuration own = own();
        List<ChosenSetting> kept = choices.stream()
                .flatMap(choice -> Keys.all().stream()
                        .filter(key -> key.name().equals(choice.key()) && !own.states(key))
                        .map(key -> ChosenSetting.of(key, configuration.text(key), choice.reason())))
                .toList();
        return new Request(configuration, kept, output, id, false, Optional.empty());
    }

    Configuration own() {
        return ConfigurationLoader.fromOverrides(stated);
    }

    Draft with(ChosenAgents agents) {
        Stream<ChosenSetting> others =
                choices.stream().filter(choice -> !choice.key().equals(Keys.AGENTS.name()));
        return new Draft(
                origin,
                source,
                Stream.concat(Stream.of(agents.setting()), others).toList(),
                stated);
    }

    /** Returns a draft that can be loaded before its agents are chosen, although their default is no multiple of the stated groups. */
    Draft loadable() {
        int groups = own().value(Keys.GROUPS);
        return Keys.AGENTS.defaultValue() % groups == 0 ? this : with(new ChosenAgents(groups, "one for each group"));
    }
}
