package org.quorumsgd.config;

import com.typesafe.config.ConfigUtil;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Keeps credentials out of what a run writes and says: those inside URIs, and values of keys that look like a secret's. What is
 * masked reads {@code *********}, as in Spark's own pages.
 */
public final class Secrets {
    public static final String MASK = "*********";

    private static final String VALUE = "[^\\s\"',;&)]+";
    /** Whoever names a key so means a secret. */
    private static final String SECRET = "(?:passw(?:or)?d|passphrase|secret|(?:access|account|api|private)[._-]?key)";
    /** In a key they mean one, in a sentence not: parsers speak of tokens. Tokens in the plural are text that was cut up. */
    private static final String WORD = "(?:" + SECRET + "|token(?![a-z])|credential|signature)";

    private static final String REST_OF_KEY = "[\\w.-]{0,99}";
    private static final String SPACE = "\\s{0,9}";
    private static final String QUOTE = "[\"']?";

    private static final Pattern IN_KEY = pattern(WORD + "|(?<!\\.)authorization");

    /**
     * {@code scheme://user:secret@host} and {@code scheme://secret@host}. A secret may have slashes and more than one @; what
     * looks like a port and a path is none, nor are Azure's containers and the names in Spark's own addresses.
     */
    private static final Pattern USER_INFO = pattern(
            "(?<=://)(?<!(?:abfss?|wasbs?|spark)://)(?:[^/\\s\"'@:]{1,99}:(?!\\d{1,5}(?:[/\\s\"']|$))(?:[^\\s\"'@]{0,500}+@){1,20}+"
                    + "|[^/\\s\"']+@)");

    /** What stands before a secret, kept, and the secret. Lengths are bounded: else a long text would cost its square. */
    private static final List<Pattern> SECRETS = List.of(
            pattern("((?<!\\.)authorization" + QUOTE + SPACE + "[:=]" + SPACE + QUOTE
                    + "(?:(?:basic|bearer|digest|negotiate|token)\\s{1,9})?)" + VALUE),
            pattern("(\\bbearer\\s{1,9})(?=[^\\s\"']{0,99}\\d)[\\w.~+/=-]{8,}"),
            // some.secret.key = value, but not the folder secret=value of a table
            pattern("((?<!/)" + WORD + REST_OF_KEY + QUOTE + SPACE + "=" + SPACE + QUOTE + ")" + VALUE),
            // of ODBC and of Oracle's JDBC
            pattern("(;" + SPACE + "pwd=)" + VALUE),
            pattern("(jdbc:oracle:\\w{1,9}:[^/\\s@:]{1,99}/)[^@\\s]{1,500}(?=@)"),
            // of signed addresses
            pattern("((?<!\\w)sig=)" + VALUE),
            // "someToken": "value"
            pattern("(" + WORD + REST_OF_KEY + "[\"']" + SPACE + ":" + SPACE + QUOTE + ")" + VALUE),
            // secret.key: value
            pattern("((?:" + SECRET + "(?:[._-]" + REST_OF_KEY + ")?|(?<=\\w[_-])token)" + SPACE + ":" + SPACE + QUOTE
                    + ")" + VALUE),
            // token: value, where the value is no word of a sentence
            pattern("((?:token|credentials?|signature)" + SPACE + ":" + SPACE + QUOTE + ")(?=[^\\s\"']{0,99}\\d)"
                    + "[^\\s\"',;&)]{16,}"),
            // curl --user name:value
            pattern("((?:^|\\s)(?:-u|--user)[\\s=]" + SPACE + QUOTE + "[^\\s:\"']{1,99}:)[^\\s\"']+"));

    /** The texts that {@link #remember} was given, each with what stands in its place; a longer one comes before its beginning. */
    private static final Map<String, String> KNOWN = new ConcurrentSkipListMap<>(Comparator.reverseOrder());

    private Secrets() {}

    /** Masks a text from now on wherever it occurs, whatever its form, also in quotes. */
    static void remember(String secret, String shown) {
        String quoted = ConfigUtil.quoteString(secret);
        KNOWN.put(secret, shown);
        KNOWN.put(quoted.substring(1, quoted.length() - 1), shown);
    }

    private static Pattern pattern(String regex) {
        return Pattern.compile(regex, Pattern.CASE_INSENSITIVE);
    }

    /** Whether the value of a key of this name is not for reading. A path is no key. */
    public static boolean isSecretKey(String name) {
        return name.indexOf('/') < 0 && IN_KEY.matcher(name).find();
    }

    /** The text without the credentials of URIs, of headers, and of what follows {@code some.secret.key =}. */
    public static String masked(String given) {
        String text = given;
        for (Map.Entry<String, String> known : KNOWN.entrySet()) {
            text = text.replace(known.getKey(), known.getValue());
        }
        return maskedByForm(text);
    }

    static String maskedByForm(String text) {
        // Each pattern needs one of these characters; most texts are names and numbers, which have none.
        if (text.chars().noneMatch(c -> c == ':' || c == '=' || c <= ' ')) {
            return text;
        }
        String masked = USER_INFO.matcher(text).replaceAll(MASK + "@");
        for (Pattern secret : SECRETS) {
            masked = secret.matcher(masked).replaceAll("$1" + MASK);
        }
        return masked;
    }

    /** Names, texts and whole values, of maps and lists within as well. */
    public static <V> Map<String, V> masked(Map<String, V> values) {
        Map<String, V> masked = new LinkedHashMap<>();
        values.forEach((name, value) -> {
            @SuppressWarnings("unchecked") // a text for a text, a map for a map
            V same = (V) (isSecretKey(name) && value instanceof String ? MASK : maskedValue(value));
            masked.put(masked(name), same);
        });
        return masked;
    }

    private static @Nullable Object maskedValue(@Nullable Object value) {
        if (value instanceof String text) {
            return masked(text);
        }
        if (value instanceof Map<?, ?> map) {
            Map<String, Object> texts = new LinkedHashMap<>();
            map.forEach((name, inner) -> texts.put(String.valueOf(name), inner));
            return masked(texts);
        }
        if (value instanceof Collection<?> list) {
            return list.stream().map(Secrets::maskedOf).toList();
        }
        return value;
    }

    private static Object maskedOf(Object element) {
        return element instanceof String text ? masked(wholeValueMasked(text)) : element;
    }

    /** Lets the values of options {@code name=value} be masked whole, whatever their characters. */
    static void rememberOptions(List<String> options) {
        options.stream()
                .filter(option ->
                        !option.contains(MASK) && !wholeValueMasked(option).equals(option))
                .forEach(option -> remember(option, wholeValueMasked(option)));
    }

    private static String wholeValueMasked(String option) {
        String name = option.substring(0, Math.max(0, option.indexOf('=')));
        return name.matches("(?i)[\\w.-]*" + SECRET) ? name + "=" + MASK : option;
    }
}
