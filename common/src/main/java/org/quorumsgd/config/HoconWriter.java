package org.quorumsgd.config;

import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValueFactory;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Writes a configuration as HOCON, one block per section, in the order of the keys. */
public final class HoconWriter {
    private static final Pattern PLAIN_WORD = Pattern.compile("(?!(true|false|null)$)[a-z][a-z0-9-]*");

    private HoconWriter() {}

    /** {@code comment} gives the lines above a key, each with its own {@code #} and line end, or an empty string. */
    static String write(Configuration configuration, Function<Key<?>, String> comment) {
        StringBuilder out = new StringBuilder();
        String open = "";
        for (Key<?> key : configuration.keys()) {
            String above = comment.apply(key);
            if (key.replacesSection()) {
                replacement(out, key, configuration.json(key), above);
                continue;
            }
            String section = key.section();
            if (!section.equals(open)) {
                out.append(open.isEmpty() ? "\n" : "}\n\n").append(section).append(" {\n");
                open = section;
            } else if (!above.isEmpty()) {
                out.append('\n');
            }
            String indent = section.isEmpty() ? "" : "  ";
            out.append(above.indent(indent.length()))
                    .append(indent)
                    .append(key.nameInSection())
                    .append(" = ")
                    .append(value(configuration.json(key)))
                    .append('\n');
        }
        return out.append("}\n").toString();
    }

    /** Without a value only a comment, or it would take the place of its section's. */
    private static void replacement(StringBuilder out, Key<?> key, @Nullable Object json, String above) {
        if (json != null || !above.isEmpty()) {
            out.append(above.isEmpty() ? "" : "\n" + above)
                    .append(json == null ? "# " : "")
                    .append(key.name())
                    .append(" = ")
                    .append(value(json))
                    .append('\n');
        }
    }

    /** One value as HOCON on one line. */
    public static String value(@Nullable Object json) {
        if (json instanceof String text && PLAIN_WORD.matcher(text).matches()) {
            return text;
        }
        return ConfigValueFactory.fromAnyRef(json).render(ConfigRenderOptions.concise());
    }
}
