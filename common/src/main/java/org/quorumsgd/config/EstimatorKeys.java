package org.quorumsgd.config;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The keys that are parameters of the Spark ML estimators, and their defaults there. */
public final class EstimatorKeys {
    /** Stands for all keys of the section {@code rule}, whose names only the rule knows. */
    public static final Key<List<String>> RULE = new Key<>(
                    "rule", ValueType.listOf(ValueType.text("NAME=VALUE", text -> true)), List.<String>of())
            .text(
                    "Options of the coupling rule whose class algorithm names; in Python also a dict. See docs/rules.md.");

    /** Prefixes of the keys that the DataFrame, the estimator or the run decides, or that belong to another command. */
    private static final List<String> EXCLUDED = List.of(
            "name",
            "problem",
            "quadratic.",
            "simulation.",
            "data.",
            "model.python",
            "python.",
            Keys.SELECTION_QUANTILE_SHIFTS.name());

    private static final List<Key<?>> OF_DATA = List.of(
            Keys.DATA_COLUMN_KINDS,
            Keys.DATA_MONOTONE_CONSTRAINTS,
            Keys.DATA_BACKGROUND_ROWS,
            Keys.DATA_CLASS_WEIGHTS,
            Keys.DATA_POSITIVE_CLASS,
            Keys.DATA_TIME_COLUMN,
            Keys.DATA_ENTITY_COLUMN,
            Keys.DATA_ID_COLUMN,
            Keys.DATA_SPLIT_BY,
            Keys.DATA_TEST_FRACTION,
            Keys.DATA_VALIDATION_FRACTION,
            Keys.DATA_ASSIGNMENT);

    /** Keys that apply to a column of images, and that follow from the images unless they are set. */
    private static final List<Key<?>> OF_IMAGES = List.of(
            Keys.DATA_CHANNELS,
            Keys.DATA_HEIGHT,
            Keys.DATA_WIDTH,
            Keys.DATA_PIXEL_ORDER,
            Keys.DATA_CROP_PADDING,
            Keys.DATA_FLIP,
            Keys.DATA_ERASE,
            Keys.DATA_JITTER,
            Keys.DATA_AUGMENTATION_MULTIPLIERS);

    private static final Configuration DEFAULTS = ConfigurationLoader.from(
            List.of(
                    Setting.of(Keys.MODEL_PRESET, ModelPreset.TABLE),
                    Setting.of(Keys.DATA_FORMAT, DataFormat.TABLE),
                    Setting.of(Keys.DATA_TABLE, Optional.of("rows")),
                    Setting.of(Keys.DATA_TEST_FRACTION, 0.0)),
            List.of());

    private static final Set<Key<?>> AUTOMATIC = automaticKeys();

    private static final Map<Key<?>, String> NOTES = Map.of(
            Keys.OUTPUT_DIR,
            " By default a temporary one is used and deleted.",
            Keys.AGENTS,
            " If neither it nor a coupling is set, the table preset chooses it from the task slots, rows and memory instead of using the default. QuorumTorch does so unless the coupling is stated in full.");

    private EstimatorKeys() {}

    /** Returns the keys in the order of their declaration, and then the retired ones, which saved stages name. */
    public static List<Key<?>> all() {
        return Stream.of(Keys.all(), List.of(RULE), RetiredKeys.all())
                .<Key<?>>flatMap(List::stream)
                .filter(key -> OF_DATA.contains(key)
                        || OF_IMAGES.contains(key)
                        || EXCLUDED.stream().noneMatch(key.name()::startsWith))
                .toList();
    }

    /** Returns whether the value of a key that is not set depends on the data or on the estimator. */
    public static boolean isAutomatic(Key<?> key) {
        return AUTOMATIC.contains(key);
    }

    /** Returns a key's default as a number, boolean, text or list; nothing if it is automatic or the key may be left out. */
    public static <T> Optional<Object> defaultOf(Key<T> key) {
        return isAutomatic(key) || key.equals(RULE) || RetiredKeys.all().contains(key)
                ? Optional.empty()
                : Optional.ofNullable(key.json(DEFAULTS.value(key)));
    }

    /** Returns a key's meaning, unit and allowed values. */
    public static String help(Key<?> key) {
        String text = key.text() + NOTES.getOrDefault(key, "");
        return text + (key.unit().isEmpty() ? "" : " Unit: " + key.unit() + ".") + " Allowed: " + key.expected() + ".";
    }

    private static Set<Key<?>> automaticKeys() {
        Set<Key<?>> keys = new HashSet<>(List.of(Keys.MODEL_LOSS, Keys.OUTPUT_DIR));
        keys.addAll(OF_IMAGES);
        for (long rows : new long[] {100, 10_000_000}) {
            keys.addAll(DEFAULTS.stated()
                    .forTable(new TableSize(rows, rows / 4, 10))
                    .chosenKeys());
        }
        return keys;
    }
}
