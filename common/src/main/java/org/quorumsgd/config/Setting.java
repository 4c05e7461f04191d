package org.quorumsgd.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.math.BigDecimal;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A key with a value of its type, and the reason if Quorum has chosen it. In a list of settings, the last one of a key wins.
 * {@link ConfigurationLoader#from} checks such lists as it checks a file.
 */
public final class Setting {
    private final Key<?> key;

    /** It may refer to other keys, whose values are not known yet. */
    private final ConfigValue value;

    private final String text;
    private final String reason;

    Setting(Key<?> key, ConfigValue value, String text, String reason) {
        this.key = key;
        this.value = value;
        this.text = text;
        this.reason = reason;
    }

    public static <T> Setting of(Key<T> key, T value) {
        return of(key, value, "");
    }

    public static <T> Setting of(Key<T> key, T value, String reason) {
        Object json = key.json(value);
        return new Setting(
                key,
                ConfigValueFactory.fromAnyRef(json, "the settings"),
                value instanceof Choice choice ? choice.label() : text(json),
                reason);
    }

    /** Returns the choice that a manifest names. It is checked when it is loaded. */
    static Setting recorded(Key<?> key, String label) {
        return new Setting(key, ConfigValueFactory.fromAnyRef(label, "the settings"), label, "");
    }

    /** Returns a setting that takes whatever value another key ends up with. */
    public static <T> Setting following(Key<Optional<T>> key, Key<T> other, String reason) {
        String text = "${" + other.name() + "}";
        return new Setting(
                key,
                Objects.requireNonNull(
                        ConfigFactory.parseString("v = " + text).root().get("v")),
                text,
                reason);
    }

    /** Returns every value of a configuration, so that nothing is chosen anew. Stating python.reproducible would make a run strict. */
    public static List<Setting> allOf(Configuration configuration) {
        return configuration.keys().stream()
                .filter(key -> !key.replacesSection() || configuration.json(key) != null)
                .filter(key -> !key.equals(Keys.PYTHON_REPRODUCIBLE) || configuration.states(key))
                .map(key -> in(configuration, key))
                .toList();
    }

    private static <T> Setting in(Configuration configuration, Key<T> key) {
        return configuration.value(key) == Algorithm.CUSTOM
                ? recorded(key, configuration.algorithm())
                : of(key, configuration.value(key));
    }

    private static String text(@Nullable Object json) {
        if (json instanceof List<?> list) {
            return list.stream().map(Setting::text).collect(Collectors.joining(", ", "[", "]"));
        }
        return json instanceof Double number && Double.isFinite(number)
                ? BigDecimal.valueOf(number).stripTrailingZeros().toPlainString()
                : ConfigValueFactory.fromAnyRef(json).render(ConfigRenderOptions.concise());
    }

    public Key<?> key() {
        return key;
    }

    /** Returns the value as it is written after {@code --set KEY=}. */
    public String text() {
        return text;
    }

    /** Returns the record of this choice for a manifest, with the value that it has led to. */
    public ChosenSetting chosenIn(Configuration configuration) {
        return ChosenSetting.of(key, configuration.text(key), reason);
    }

    /** Returns the settings as HOCON, with each new reason as a comment above them. */
    public static String render(List<Setting> settings) {
        return ChosenSetting.render(settings.stream()
                .map(each -> ChosenSetting.of(each.key, each.text, each.reason))
                .toList());
    }

    static Config layer(List<Setting> settings) {
        Config layer = ConfigFactory.empty();
        for (Setting setting : settings) {
            layer = layer.withValue(setting.key.name(), setting.value);
        }
        return layer;
    }
}
