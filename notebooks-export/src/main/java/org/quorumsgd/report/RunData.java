package org.quorumsgd.report;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.DataFormat;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.ProblemName;
import org.quorumsgd.run.Manifest;
import org.quorumsgd.run.QuorumHash;

/**
 * What identifies the data of a run. Figures of different data must not be ranked or averaged together.
 *
 * @param source where the data were read from
 * @param definition the settings, other than their defaults, that say what is predicted and on which rows that is measured
 * @param checksums by what they cover. Two runs can be compared by those that both have.
 */
record RunData(String source, Map<String, String> definition, Map<String, String> checksums) {
    private static final Map<String, String> DEFAULTS =
            ConfigurationText.flat(Configuration.defaults().asMap());

    private static final Set<String> SOURCE = names(Keys.DATA_PATH, Keys.DATA_TEST_PATH, Keys.DATA_TABLE);

    /** Beside the path, these can make one source yield other rows. */
    private static final Set<String> READING = names(Keys.DATA_TEST_PATH, Keys.DATA_READER, Keys.DATA_OPTIONS);

    private static final Set<String> DEFINITION = names(
            Keys.PROBLEM,
            Keys.DATA_LABEL_COLUMN,
            Keys.DATA_LABEL_COLUMNS,
            Keys.DATA_WEIGHT_COLUMN,
            Keys.DATA_SPLIT_COLUMN,
            Keys.DATA_TIME_COLUMN,
            Keys.DATA_ENTITY_COLUMN,
            Keys.DATA_SPLIT_BY,
            Keys.QUADRATIC_DIMENSION,
            Keys.QUADRATIC_CURVATURE,
            Keys.QUADRATIC_NOISE_VARIANCE,
            Keys.QUADRATIC_EXAMPLES,
            Keys.SIMULATION_LOSS,
            Keys.SIMULATION_EXPRESSION,
            Keys.SIMULATION_DIMENSION,
            Keys.SIMULATION_SCALE,
            Keys.SIMULATION_QUARTIC,
            Keys.SIMULATION_QUADRATIC,
            Keys.SIMULATION_LINEAR,
            Keys.SIMULATION_AMPLITUDES,
            Keys.SIMULATION_FREQUENCIES,
            Keys.SIMULATION_CURVATURE);

    /** They choose the period of a split by time. In any other split they only change the size of a sample. */
    private static final Set<String> FRACTIONS = names(Keys.DATA_TEST_FRACTION, Keys.DATA_VALIDATION_FRACTION);

    /** Beside the keys of {@code data}, and the release, these decide which columns are read and how the rows are split. */
    private static final Set<String> SELECTION =
            names(Keys.MODEL_PRESET, Keys.MODEL_PYTHON, Keys.MODEL_LOSS, Keys.START_FROM, Keys.SELECTION_REFIT);

    static RunData of(Manifest manifest) {
        Map<String, String> settings = new TreeMap<>(ConfigurationText.flat(manifest.configuration()));

        settings.entrySet().removeIf(setting -> setting.getValue().equals(DEFAULTS.get(setting.getKey())));
        boolean isTable = isTable(manifest);
        boolean hasTime = settings.containsKey(Keys.DATA_TIME_COLUMN.name());
        Map<String, String> definition =
                only(settings, key -> DEFINITION.contains(key) || (hasTime && FRACTIONS.contains(key)));
        if (settings.containsKey(Keys.MODEL_LOSS.name())) {
            definition.put("task", "regression");
        }
        Function<String, Optional<String>> text = key -> ConfigurationText.text(manifest.configuration(), key);
        String place = text.apply(Keys.PROBLEM.name())
                .filter(ProblemName.SIMULATION.label()::equals)
                .or(() -> text.apply(Keys.DATA_TABLE.name()))
                .or(() -> text.apply(Keys.DATA_PATH.name()))
                .or(() -> text.apply(Keys.DATA_FORMAT.name()))
                .orElse("");
        String source = only(settings, READING::contains).entrySet().stream()
                .map(setting -> ", " + setting)
                .collect(Collectors.joining("", place, ""));
        return new RunData(
                source,
                definition,
                isTable
                        ? ofTable(manifest, settings)
                        : Map.of(
                                "files",
                                sha256(files(manifest).values().stream()
                                        .sorted()
                                        .toList())));
    }

    private static boolean isTable(Manifest manifest) {
        return ConfigurationText.text(manifest.configuration(), Keys.DATA_FORMAT.name())
                        .equals(Optional.of(DataFormat.TABLE.label()))
                || ConfigurationText.text(manifest.configuration(), Keys.MODEL_PYTHON.name())
                        .isPresent();
    }

    /** Returns the entries of {@code data_sha256} that are data. The others describe the model and its start. */
    static Map<String, String> files(Manifest manifest) {
        List<String> models = Stream.of(Keys.MODEL_FILE, Keys.START_FROM)
                .flatMap(key -> ConfigurationText.text(manifest.configuration(), key.name()).stream())
                .toList();
        return manifest.dataSha256().entrySet().stream()
                .filter(file -> !models.contains(file.getKey()))
                .limit(isTable(manifest) ? 1 : Long.MAX_VALUE)
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private static Map<String, String> ofTable(Manifest manifest, Map<String, String> settings) {
        settings.replace(Keys.MODEL_PYTHON.name(), "any");
        String selection = sha256(List.of(
                manifest.release(),
                only(settings, key -> SELECTION.contains(key) || (key.startsWith("data.") && !SOURCE.contains(key)))));
        Map<String, String> checksums = new HashMap<>();
        manifest.dataChecksums()
                .forEach((name, value) -> checksums.put(name.equals(Manifest.ROWS) ? name + selection : name, value));
        // Some runs have only this one, which may also depend on the number of agents.
        files(manifest).values().forEach(sha256 -> checksums.put(manifest.agents() + " agents" + selection, sha256));
        return checksums;
    }

    boolean hasChecksumOf(RunData other) {
        return !Collections.disjoint(checksums.keySet(), other.checksums.keySet());
    }

    /** Returns whether nothing shows a difference. Without a common checksum, the same source counts as the same data. */
    boolean matches(RunData other) {
        List<String> common =
                checksums.keySet().stream().filter(other.checksums::containsKey).toList();
        return definition.equals(other.definition)
                && (common.isEmpty()
                        ? source.equals(other.source)
                        : common.stream()
                                .allMatch(name -> Objects.equals(checksums.get(name), other.checksums.get(name))));
    }

    private static Map<String, String> only(Map<String, String> settings, Predicate<String> wanted) {
        Map<String, String> some = new TreeMap<>(settings);
        some.keySet().removeIf(wanted.negate());
        return some;
    }

    private static String sha256(Object value) {
        return QuorumHash.sha256(value.toString().getBytes(StandardCharsets.UTF_8));
    }

    private static Set<String> names(Key<?>... keys) {
        return Stream.of(keys).map(Key::name).collect(Collectors.toUnmodifiableSet());
    }
}
