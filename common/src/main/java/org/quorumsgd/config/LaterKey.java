package org.quorumsgd.config;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The keys that a release lacked and whose default is not what that release did. A run keeps the value that it started with, which is the
 * former one if its manifest lacks the key. Settings are nested maps, as in a manifest and in {@link Configuration#asMap}.
 *
 * <p>This list is closed. Later changes are versions of {@link Behaviour}.
 */
public enum LaterKey {
    DETECTION(Keys.DATA_DETECTION, Detection.BASIC, Keys.DATA_FORMAT, DataFormat.TABLE),
    DECODING(
            Keys.DATA_DECODING,
            Decoding.BASIC,
            Keys.DATA_FORMAT,
            DataFormat.AUTO,
            DataFormat.FOLDER,
            DataFormat.PARQUET),
    TENSOR_LAYOUT(Keys.MODEL_TENSOR_LAYOUT, TensorLayout.BASIC, Keys.MODEL_BACKEND, Backend.TORCH),
    CPU_CONVOLUTION(Keys.MODEL_CPU_CONVOLUTION, CpuConvolution.DIRECT, Keys.MODEL_BACKEND, Backend.TORCH),
    EVALUATION_ORDER(
            Keys.EVALUATION_ORDER, EvaluationOrder.STORED, Keys.MODEL_BATCH_NORM_EVALUATION, BatchNormEvaluation.BATCH);

    private final String key;
    private final String former;
    private final String condition;

    @SuppressWarnings("ImmutableEnumChecker") // the list cannot be modified
    private final List<String> affected;

    LaterKey(Key<?> key, Choice former, Key<?> condition, Choice... affected) {
        this.key = key.name();
        this.former = former.label();
        this.condition = condition.name();
        this.affected = Stream.of(affected).map(Choice::label).toList();
    }

    /** Returns the full path of the key. */
    public String key() {
        return key;
    }

    /** Returns whether the key has an effect with these settings. Only the first key concerns tables. */
    public boolean affects(Map<String, ?> settings) {
        boolean isTable = value(settings, Keys.DATA_FORMAT.name()).equals(Optional.of(DataFormat.TABLE.label()));
        return isTable == (this == DETECTION)
                && value(settings, condition).filter(affected::contains).isPresent();
    }

    /** Returns the value in these settings, or the former one if they lack the key. */
    public String valueIn(Map<String, ?> settings) {
        return value(settings, key).orElse(former);
    }

    /** Returns whether these settings ask for the former behaviour, or come from a release that had no other. */
    public boolean isFormerIn(Map<String, ?> settings) {
        return valueIn(settings).equals(former);
    }

    /** Returns {@link #valueIn} as a setting. */
    public Setting settingIn(Map<String, ?> settings) {
        return Setting.recorded(Keys.find(key).orElseThrow(), valueIn(settings));
    }

    /** Returns the setting that gives the former behaviour. */
    public Setting formerSetting() {
        return settingIn(Map.of());
    }

    /** Returns the override that gives the former behaviour. */
    public String formerOverride() {
        return key + "=" + former;
    }

    private static Optional<String> value(Map<String, ?> settings, String path) {
        int dot = path.indexOf('.');
        return settings.get(path.substring(0, dot)) instanceof Map<?, ?> section
                ? Optional.ofNullable(section.get(path.substring(dot + 1))).map(Object::toString)
                : Optional.empty();
    }
}
