package org.quorumsgd.config;

import java.io.Serializable;
import java.util.List;

/**
 * A chosen {@link Setting} as a manifest records it and {@code check} prints it.
 *
 * @param value as a configuration file has it
 * @param reason one or more lines of text
 */
public record ChosenSetting(String key, String value, String reason) implements Serializable {

    public static ChosenSetting of(Key<?> key, String value, String reason) {
        return new ChosenSetting(key.name(), value, reason);
    }

    /** Returns the settings as HOCON, with each new reason as a comment above them. */
    public static String render(List<ChosenSetting> settings) {
        StringBuilder text = new StringBuilder();
        String last = "";
        for (ChosenSetting setting : settings) {
            if (!setting.reason.equals(last)) {
                setting.reason.lines().forEach(line -> text.append("# " + PlainLine.of(line) + "\n"));
            }
            last = setting.reason;
            text.append(setting.key + " = " + setting.value + "\n");
        }
        return text.toString();
    }
}
