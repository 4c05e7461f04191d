package org.quorumsgd.batch;

import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.quorumsgd.config.Batch;
import org.quorumsgd.config.Behaviour;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.LaterKey;
import org.quorumsgd.config.Setting;
import org.quorumsgd.files.RunDirectory;

/**
 * What the runs of a batch that an earlier release began do differently from new ones. Its remaining runs must do the same, or they could not
 * be compared with the others.
 *
 * @param version the behaviour version of the runs that have begun, if it is not the one that they would get now
 * @param keys those that keep their former value
 */
public record FormerBehaviour(Optional<Behaviour> version, Set<LaterKey> keys) {
    public static final FormerBehaviour NONE = new FormerBehaviour(Optional.empty(), Set.of());

    /**
     * Reads the manifests of the runs that have begun. One that was resumed before has the former value; the others lack the key.
     *
     * @param output the directory of the batch's runs
     */
    static FormerBehaviour of(List<Batch.Run> runs, org.apache.hadoop.conf.Configuration hadoop, String output)
            throws IOException {
        Set<LaterKey> keys = EnumSet.noneOf(LaterKey.class);
        Optional<Behaviour> version = Optional.empty();
        for (Batch.Run run : runs) {
            if (RunDirectory.exists(hadoop, output, run.label())) {
                Map<String, ?> begun = RunDirectory.open(hadoop, output, run.label())
                        .manifest()
                        .configuration();
                Map<String, ?> given = run.configuration().asMap();
                if (Behaviour.in(begun) != Behaviour.in(given)) {
                    version = Optional.of(Behaviour.in(begun));
                }
                Stream.of(LaterKey.values())
                        .filter(key -> key.isFormerIn(begun) && !key.isFormerIn(given))
                        .forEach(keys::add);
            }
        }
        return new FormerBehaviour(version, keys);
    }

    /** Returns the configuration of a run with the former values. */
    public Configuration appliedTo(Configuration given) {
        Configuration configuration = version.map(given::withBehaviour).orElse(given);
        List<Setting> overrides = keys.stream()
                .filter(key -> key.affects(configuration.asMap()))
                .map(LaterKey::formerSetting)
                .toList();
        // Rendering would fix the values that the table preset chooses, and no release had that preset.
        return overrides.isEmpty() || !configuration.chosenKeys().isEmpty()
                ? configuration
                : ConfigurationLoader.from(Setting.allOf(configuration), overrides);
    }
}
