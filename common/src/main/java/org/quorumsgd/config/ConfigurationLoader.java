package org.quorumsgd.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads a configuration: defaults, below a HOCON file, below {@code --set path=value} overrides, of which the last wins.
 * Substitutions may name any key or environment variable. The problems of file and overrides are reported all at once.
 */
public final class ConfigurationLoader {
    private static final String DEFAULT = "default";
    private static final String RESOLVABLE = "the name of a key or environment variable";
    private static final Pattern SUBSTITUTION = Pattern.compile("\\$\\{[^}]*}");
    private static final Pattern OTHER_QUOTES = Pattern.compile("['\u2018\u201c\u201e].*['\u2019\u201c\u201d]");
    /** At the end of an origin's description. */
    private static final Pattern LINES = Pattern.compile(": [0-9]+(-[0-9]+)?$");
    /** Leaves what cannot be resolved in place, so that it is reported with everything else. */
    private static final ConfigResolveOptions LENIENT =
            ConfigResolveOptions.defaults().setAllowUnresolved(true);

    private final String origin;
    private final KeyProblems problems = new KeyProblems();

    /** What is valid, but probably mistyped. It may be the cause of the problems, and is otherwise a warning. */
    final Set<String> doubts = new LinkedHashSet<>();

    /** @param origin names the file in problems */
    ConfigurationLoader(String origin) {
        this.origin = origin;
    }

    /**
     * Reads a local file; includes are relative to it.
     *
     * @throws InvalidInputException with every problem found
     */
    public static Configuration fromFile(Path file, List<String> overrides) {
        return Nesting.limited(file.toString(), () -> {
            ConfigurationLoader loader = new ConfigurationLoader(file.toString());
            return loader.loadOne(loader.parse(file), overrides);
        });
    }

    /**
     * What a driver elsewhere needs to read a local file: the file itself, and those that it includes, directly or not.
     *
     * @return absolute and normal
     * @throws InvalidInputException when one of them cannot be read or parsed
     */
    public static Set<Path> files(Path file) {
        return Nesting.limited(file.toString(), () -> {
            Set<Path> files = new LinkedHashSet<>(Set.of(normal(file)));
            ConfigurationLoader loader = new ConfigurationLoader(file.toString());
            loader.parse(file.toAbsolutePath(), included -> files.add(normal(included)));
            loader.problems.throwIfAny();
            return files;
        });
    }

    private static Path normal(Path file) {
        return file.toAbsolutePath().normalize();
    }

    /**
     * Reads HOCON or JSON text; {@code origin} names it in problems.
     *
     * @throws InvalidInputException with every problem found
     */
    public static Configuration fromText(String hocon, String origin, List<String> overrides) {
        return Nesting.limited(origin, () -> {
            ConfigurationLoader loader = new ConfigurationLoader(origin);
            return loader.loadOne(loader.parse(hocon), overrides);
        });
    }

    /** Does the same for text that overrides {@code defaults}. */
    public static Configuration fromText(List<Setting> defaults, String hocon, String origin, List<Setting> overrides) {
        return Nesting.limited(origin, () -> {
            ConfigurationLoader loader = new ConfigurationLoader(origin);
            Optional<Config> text = loader.parse(hocon).map(given -> given.withFallback(Setting.layer(defaults)));
            return loader.load(text, List.of(), Setting.layer(overrides));
        });
    }

    /**
     * Loads the nested values of a manifest, below the user's {@code overrides}.
     *
     * @throws InvalidInputException with every problem found
     */
    public static Configuration fromRecord(Map<String, ?> recorded, String origin, List<String> overrides) {
        return Nesting.limited(origin, () -> {
            Config values = ConfigValueFactory.fromMap(recorded, origin).toConfig();
            return new ConfigurationLoader(origin).loadOne(Optional.of(values), overrides);
        });
    }

    /**
     * Reads the overrides of a configuration that is not known yet. Each is checked by itself, but not against the others.
     *
     * @throws InvalidInputException with every problem found
     */
    public static Configuration fromOverrides(List<String> overrides) {
        return Nesting.limited("--set", () -> new ConfigurationLoader("--set").loadOne(Optional.empty(), overrides));
    }

    /** Parses overrides for {@link #from}, and checks them as {@link #fromOverrides} does. */
    public static List<Setting> settings(List<String> overrides) {
        return Nesting.limited("--set", () -> {
            ConfigurationLoader loader = new ConfigurationLoader("--set");
            List<Setting> settings = Overrides.parse(overrides, Keys.all(), loader.problems);
            loader.load(Optional.empty(), List.of(), Setting.layer(settings));
            return settings;
        });
    }

    /** Does what {@link #fromOverrides} does, for settings. */
    public static Configuration partial(List<Setting> settings) {
        return new ConfigurationLoader("--set").load(Optional.empty(), List.of(), Setting.layer(settings));
    }

    /**
     * Loads settings that take the place of a file, and others that override them.
     *
     * @throws InvalidInputException with every problem found
     */
    public static Configuration from(List<Setting> settings, List<Setting> overrides) {
        return new ConfigurationLoader("--set")
                .load(Optional.of(Setting.layer(settings)), List.of(), Setting.layer(overrides));
    }

    /** Nothing when the file cannot be read or parsed, which then is a problem. */
    Optional<Config> parse(Path file) {
        return parse(file, included -> {});
    }

    private Optional<Config> parse(Path file, Consumer<Path> included) {
        if (!Files.isReadable(file) || Files.isDirectory(file)) {
            problems.invalid("configuration file", file.toString(), "a readable file");
            return Optional.empty();
        }
        return parse(SavedText.read(file), FileIncluder.options(file, origin, included));
    }

    /** Nothing when the text cannot be parsed, which then is a problem. */
    Optional<Config> parse(String hocon) {
        return parse(hocon, FileIncluder.options(Path.of("configuration"), origin, included -> {}));
    }

    private Optional<Config> parse(String text, ConfigParseOptions options) {
        try {
            TypedText typed = new TypedText(text, origin);
            Config parsed = typed.parse(options);
            doubts.addAll(typed.doubts());
            return Optional.of(parsed);
        } catch (FileIncluder.MissingInclude e) {
            problems.invalid("include in " + origin, e.name(), "a readable file");
        } catch (TypedText.Mistyped e) {
            problems.add(String.valueOf(e.getMessage()));
        } catch (ConfigException e) {
            problems.add("Syntax error in " + e.getMessage());
        }
        return Optional.empty();
    }

    private Configuration loadOne(Optional<Config> file, List<String> overrides) {
        if (file.isPresent() && file.get().root().containsKey(BatchSection.NAME)) {
            problems.invalid("configuration file", origin, "one run; its batch section is for quorum batch");
        }
        return load(file.map(one -> one.withoutPath(BatchSection.NAME)), overrides, ConfigFactory.empty());
    }

    /**
     * Without a {@code file}, which then is a problem of its own, the overrides are still checked one by one.
     *
     * @param above what stands above the overrides
     * @throws InvalidInputException with every problem found
     */
    Configuration load(Optional<Config> file, List<String> overrides, Config above) {
        Config set = Overrides.read(overrides, problems);
        Config merged = above.withFallback(set).withFallback(file.orElse(ConfigFactory.empty()));
        Map<String, ConfigValue> leaves = new LinkedHashMap<>();
        addLeaves(List.of(), resolve(overDefaults(merged)), leaves);

        for (Key<?> key : RetiredKeys.all()) {
            if (leaves.remove(key.name()) != null) {
                doubts.add(RetiredKeys.warning(key));
            }
        }
        reportUnknown(leaves);
        Map<Key<?>, Object> given = new HashMap<>();
        Stream<Key<?>> options = leaves.keySet().stream().flatMap(name -> Keys.option(name).stream());
        for (Key<?> key : Stream.concat(Keys.all().stream(), options).toList()) {
            ConfigValue value = leaves.get(key.name());
            if (value != null) {
                read(key, value)
                        .filter(read -> !(isFromDefaults(value) && read.equals(key.defaultValue())))
                        .ifPresent(read -> given.put(key, read));
            }
        }
        if (given.get(Keys.ALGORITHM) == Algorithm.CUSTOM) {
            String name = BatchSection.shown(Objects.requireNonNull(leaves.get(Keys.ALGORITHM.name())));
            given.put(Keys.RULE_CLASS, new RuleClass(name, false));
        }
        Configuration configuration = StatedSettings.of(given).beforeData();
        if (file.isPresent()) {
            problems.checkTogether(configuration);
        }
        overrides.forEach(override -> doubts.addAll(new TypedText(override, "--set").doubts()));
        if (!problems.isEmpty()) {
            doubts.forEach(problems::add);
        }
        problems.throwIfAny();
        var typed = new StatedSettings.Typed(asksForEpochs(configuration, List.of(set, above)), List.copyOf(doubts));
        return new Configuration(configuration.values(), configuration.stated().typed(typed), configuration.reasons());
    }

    /** A layer above the file that gives only {@code rounds}, as a short trial does, replaces the epochs on purpose. */
    private static boolean asksForEpochs(Configuration configuration, List<Config> layers) {
        return layers.stream()
                .map(Config::root)
                .filter(layer -> layer.containsKey(Keys.EPOCHS.name()) || layer.containsKey(Keys.ROUNDS.name()))
                .findFirst()
                .map(layer -> layer.containsKey(Keys.EPOCHS.name()))
                .orElse(configuration.states(Keys.EPOCHS)
                        && !configuration.stated().hasMostKeys());
    }

    private static Config overDefaults(Config config) {
        return config.withFallback(Defaults.CONFIG);
    }

    /** The same for all runs of a batch. */
    private static final class Defaults {
        static final Config CONFIG =
                ConfigFactory.parseMap(Configuration.defaults().asMap(), DEFAULT);
    }

    /** The overrides over the file over the defaults, substitutions resolved as far as they can be. */
    ConfigObject resolved(Config file, List<String> overrides) {
        Config above = Overrides.read(overrides, new KeyProblems()); // every run reports them
        return resolve(overDefaults(above.withFallback(file)));
    }

    private ConfigObject resolve(Config config) {
        try {
            return config.resolve(LENIENT).root();
        } catch (ConfigException e) {
            problems.add("Invalid substitution in " + e.getMessage());
            problems.throwIfAny();
            throw e;
        }
    }

    /** Adds every value that is not a section by its path; a section that cannot be resolved counts as a value. */
    private static void addLeaves(List<String> parents, ConfigObject section, Map<String, ConfigValue> leaves) {
        section.forEach((name, value) -> {
            List<String> path = new ArrayList<>(parents);
            path.add(name);
            if (isSection(value) && path.size() < Nesting.MOST_LEVELS) {
                addLeaves(path, (ConfigObject) value, leaves);
            } else {
                leaves.put(ConfigUtil.joinPath(path), value);
            }
        });
    }

    private static boolean isSection(ConfigValue value) {
        try {
            return value instanceof ConfigObject object && !object.isEmpty();
        } catch (ConfigException.NotResolved e) {
            return false;
        }
    }

    private void reportUnknown(Map<String, ConfigValue> leaves) {
        leaves.entrySet().stream()
                .filter(leaf -> Keys.find(leaf.getKey()).isEmpty())
                .sorted(Comparator.comparingInt(leaf -> leaf.getValue().origin().lineNumber()))
                .forEach(leaf -> reportUnknown(leaf.getKey(), leaf.getValue()));
    }

    private void reportUnknown(String path, ConfigValue value) {
        Optional<String> substitution = substitution(value);
        if (substitution.isPresent()
                && Keys.all().stream().anyMatch(key -> key.section().equals(path))) {
            problems.invalid(path, substitution.get(), RESOLVABLE);
        } else {
            problems.unknown(path, file(value));
        }
    }

    /** The file that a value stands in, or what stands for one. */
    private static String file(ConfigValue value) {
        return LINES.matcher(value.origin().description()).replaceFirst("");
    }

    private <T> Optional<T> read(Key<T> key, ConfigValue value) {
        try {
            Optional<String> misread = misread(key, value);
            if (misread.isPresent()) {
                problems.invalid(key, BatchSection.shown(value), misread.get());
                return Optional.empty();
            }
            Optional<T> read = key.read(value);
            if (read.isEmpty()) {
                problems.invalid(key, BatchSection.shown(value));
            }
            return read;
        } catch (ConfigException.NotResolved e) {
            problems.invalid(key, substitution(value).orElse(""), RESOLVABLE);
            return Optional.empty();
        }
    }

    /** What was to be there instead of a text that the parser takes to the letter but nobody meant so. */
    private Optional<String> misread(Key<?> key, ConfigValue value) {
        String text = BatchSection.shown(value);
        if (text.indexOf(SavedText.LOST) >= 0) {
            return Optional.of("text in UTF-8; save " + value.origin().description() + " in that encoding");
        }
        if (key.expected().endsWith("a path") && OTHER_QUOTES.matcher(text).matches()) {
            String meant = "\"" + text.substring(1, text.length() - 1) + "\", with straight double quotes";
            if (!key.equals(Keys.OUTPUT_DIR) && !new File(text).exists()) {
                return Optional.of(meant);
            }
            doubts.add("The quotes of " + key + " = " + text + " are part of the path; you may have meant " + meant);
        }
        Matcher quoted = SUBSTITUTION.matcher(text);
        // Surveys export columns with such names, and a column that the table lacks is reported anyway.
        return key.isText() && !key.name().endsWith("-column") && quoted.find()
                ? Optional.of(quoted.group() + " outside the quotes, where it is replaced")
                : Optional.empty();
    }

    private static boolean isFromDefaults(ConfigValue value) {
        return value.origin().description().equals(DEFAULT);
    }

    /** The first substitution that could not be resolved; text in quotes that looks like one does not count. */
    private static Optional<String> substitution(ConfigValue value) {
        try {
            value.unwrapped();
            return Optional.empty();
        } catch (ConfigException.NotResolved e) {
            return SUBSTITUTION
                    .matcher(value.render(ConfigRenderOptions.concise()))
                    .results()
                    .map(MatchResult::group)
                    .findFirst();
        }
    }
}
