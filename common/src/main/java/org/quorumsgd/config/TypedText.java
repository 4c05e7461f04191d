package org.quorumsgd.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The text of a configuration, with the causes of the mistakes that the parser reports as something else or not at all. */
final class TypedText {
    /** A syntax error whose message is a complete line for the user. */
    static final class Mistyped extends ConfigException {
        private static final long serialVersionUID = 1L;

        private Mistyped(String line) {
            super(line);
        }
    }

    private static final Pattern QUOTED_OR_COMMENT =
            Pattern.compile("(?s)\"\"\".*?\"\"\"|\"(?:[^\"\\\\\n]|\\\\.)*+\"|(?:#|//)[^\n]*+");

    /** To HOCON a comma ends the value, and what follows is a key without one. */
    private static final Pattern COMMA_IN_VALUE = Pattern.compile(
            "(?m)(?<![\\w-])([\\w-]++)[ \t]*+[=:][ \t]*+(-?[\\d.]++(?:, ?[\\d.]++)++(?:[eE]-?\\d++)?) *+(?=[,;}]|$)");

    /** Commas with a space after them separate its numbers, so those without one probably do not. */
    private static final Pattern LIST_WITH_DECIMAL_COMMAS =
            Pattern.compile("\\[\\s*+(?:-?\\d++(?:,\\d++)?+(?:[,;]\\s++|;|\\s*+(?=])))++]");

    private static final Pattern DECIMAL_COMMA = Pattern.compile("(?<=\\d),(?=\\d)");
    private static final Pattern SEPARATOR_OR_LEADING_ZERO = Pattern.compile("\\d(,\\s|;|,0\\d)");

    /** @param sign what only a text of that format has */
    private record Format(String name, Pattern sign, String instead) {
        Format(String name, String sign, String instead) {
            this(name, Pattern.compile(sign, Pattern.MULTILINE), instead);
        }
    }

    private static final List<Format> OTHERS = List.of(
            new Format("XML", "\\A\\s*<", "settings such as coupling.gain = 1"),
            new Format(
                    "TOML or INI", "^\\[[A-Za-z][\\w.-]*+] *$", "coupling { gain = 1 } in place of a line [coupling]"),
            new Format(
                    "YAML",
                    "^--- *$|^ *[\\w.-]++: *+\\n\\s*+(?:[\\w.-]++:|- )",
                    "braces around a section, as in coupling { gain = 1 }, and lists as [1, 2]"));

    private final String text;
    private final String origin;

    /** The text with underscores in place of what is quoted, and spaces in place of comments. */
    private final String bare;

    TypedText(String text, String origin) {
        this.text = text;
        this.origin = origin;
        this.bare = QUOTED_OR_COMMENT
                .matcher(text)
                .replaceAll(
                        found -> found.group().replaceAll("[^\n]", found.group().startsWith("\"") ? "_" : " "));
    }

    /** @throws ConfigException if it cannot be parsed, which is a {@link Mistyped} if the cause is known */
    Config parse(ConfigParseOptions options) {
        Nesting.check(origin, text);
        try {
            return ConfigFactory.parseString(text, options);
        } catch (ConfigException.Parse | ConfigException.WrongType e) {
            Optional<String> cause = otherFormat().or(this::commaInValue);
            throw cause.isPresent() ? new Mistyped(cause.get()) : e;
        }
    }

    /** Returns a line for each list that is valid, but probably has decimal commas. */
    List<String> doubts() {
        return LIST_WITH_DECIMAL_COMMAS
                .matcher(bare)
                .results()
                .map(list -> list.group().replaceAll("\\s+", " "))
                .filter(list -> DECIMAL_COMMA.matcher(list).find()
                        && SEPARATOR_OR_LEADING_ZERO.matcher(list).find())
                .map(list ->
                        "Each comma in " + list + " of " + origin + " separates two numbers; with decimal points it is "
                                + DECIMAL_COMMA.matcher(list).replaceAll(".").replace(';', ','))
                .distinct()
                .toList();
    }

    private Optional<String> otherFormat() {
        return OTHERS.stream()
                .filter(format -> format.sign.matcher(bare).find())
                .findFirst()
                .map(format -> "Invalid format of " + origin + ": " + format.name + " (expected HOCON or JSON, with "
                        + format.instead + ")");
    }

    private Optional<String> commaInValue() {
        Matcher found = COMMA_IN_VALUE.matcher(bare);
        if (!found.find()) {
            return Optional.empty();
        }
        String value = found.group(2);
        String meant = Keys.all().stream()
                .filter(key -> key.nameInSection().equals(found.group(1)))
                .flatMap(key -> OtherSpellings.ofValue(key, value).stream())
                .findFirst()
                .orElse(value.matches("-?\\d+,\\d+([eE].*)?") ? value.replace(',', '.') : "[" + value + "]");
        long line = 1
                + bare.chars()
                        .limit(found.start(2))
                        .filter(each -> each == '\n')
                        .count();
        return Optional.of(
                "Invalid number in line " + line + " of " + origin + ": " + value + " (expected " + meant + ")");
    }
}
