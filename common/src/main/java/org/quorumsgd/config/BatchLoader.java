package org.quorumsgd.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Reads a configuration file with a {@code batch} section and makes the configuration of every run: the file, below
 * {@code --set}, below the run's own values. The problems of all runs are reported at once.
 *
 * <pre>
 *   batch.grid = { "coupling.gain" = [0, 1], seed = [1, 2, 3] }    all combinations, the last key fastest
 *   batch.runs = [ { label = "A", algorithm = easgd }, { ... } ]   each times the grid, if there is one
 *   batch.early-stop { rule = halving }                            not all of them to their end
 * </pre>
 */
public final class BatchLoader {
    /** May be overridden, unlike the rest of the section. */
    private static final String SEEDS = "batch.grid.seed";

    private BatchLoader() {}

    /**
     * Reads a local file; includes are relative to it.
     *
     * @throws InvalidInputException with every problem found
     */
    public static Batch fromFile(Path file, List<String> overrides) {
        String origin = file.toString();
        return Nesting.limited(origin, () -> {
            ConfigurationLoader parser = new ConfigurationLoader(origin);
            Optional<Config> parsed = parser.parse(file);
            return load(parser, parsed, origin, parsed.isEmpty() ? "" : SavedText.read(file), overrides);
        });
    }

    /**
     * Reads HOCON or JSON text; {@code origin} names it in problems.
     *
     * @throws InvalidInputException with every problem found
     */
    public static Batch fromText(String hocon, String origin, List<String> overrides) {
        return Nesting.limited(origin, () -> {
            ConfigurationLoader parser = new ConfigurationLoader(origin);
            return load(parser, parser.parse(hocon), origin, hocon, overrides);
        });
    }

    /** Whether a local file can be read and has a batch section. */
    public static boolean isBatch(Path file) {
        return Nesting.limited(file.toString(), () -> has(new ConfigurationLoader(file.toString()).parse(file)));
    }

    /** Whether HOCON or JSON text can be parsed and has a batch section. */
    public static boolean isBatch(String hocon) {
        return Nesting.limited("text", () -> has(new ConfigurationLoader("").parse(hocon)));
    }

    private static boolean has(Optional<Config> file) {
        return file.isPresent() && file.get().root().containsKey(BatchSection.NAME);
    }

    private static Batch load(
            ConfigurationLoader parser, Optional<Config> parsed, String origin, String text, List<String> overrides) {
        if (parsed.isEmpty()) {
            parser.load(parsed, overrides, ConfigFactory.empty()); // throws what is wrong
        }
        List<String> seeds =
                overrides.stream().filter(each -> each.startsWith(SEEDS + "=")).toList();
        if (!seeds.isEmpty()) {
            List<String> others =
                    overrides.stream().filter(each -> !seeds.contains(each)).toList();
            String last = seeds.get(seeds.size() - 1);
            return load(parser, Optional.of(withSeeds(parsed.orElseThrow(), last)), origin, text, others);
        }
        Map<Boolean, List<String>> byKind = overrides.stream()
                .collect(Collectors.partitioningBy(override -> override.startsWith(EarlyStopSection.PATH)));
        List<String> ofTheBatch = Objects.requireNonNull(byKind.get(true));
        List<String> ofRuns = Objects.requireNonNull(byKind.get(false));
        KeyProblems sectionProblems = new KeyProblems();
        ConfigValue section = parser.resolved(parsed.orElseThrow(), ofRuns).get(BatchSection.NAME);
        List<BatchChoice> choices = new BatchSection(origin, text, sectionProblems).choices(section);
        EarlyStop earlyStop = EarlyStopSection.read(
                section instanceof ConfigObject batch ? batch.get(EarlyStopSection.NAME) : null,
                Overrides.read(ofTheBatch, EarlyStopSection.KEYS, sectionProblems),
                origin,
                sectionProblems);
        Set<Key<?>> varied = new LinkedHashSet<>();
        choices.forEach(choice -> varied.addAll(choice.values().keySet()));
        refuseVaried(ofRuns, varied, sectionProblems);

        Problems problems = new Problems();
        sectionProblems.addTo(problems);
        Optional<Config> plain = parsed.map(file -> file.withoutPath(BatchSection.NAME));
        RunLabels labels = new RunLabels();
        List<Batch.Run> runs = new ArrayList<>();
        ProblemsByRun byRun = new ProblemsByRun(choices.size());
        for (BatchChoice choice : choices) {
            String label = labels.unique(choice.label());
            try {
                ConfigurationLoader loader = new ConfigurationLoader(origin);
                loader.doubts.addAll(parser.doubts);
                Configuration configuration = loader.load(plain, ofRuns, choice.asConfig());
                Problems ofTheRule = new Problems();
                earlyStop.check(configuration, ofTheRule);
                ofTheRule.throwIfAny();
                runs.add(new Batch.Run(label, choice.group(), configuration));
            } catch (InvalidInputException e) {
                byRun.addAll(label, e);
            }
        }
        byRun.addTo(problems);
        refuseSeveralAlgorithms(runs, problems);
        if (!sectionProblems.isEmpty()) {
            parser.doubts.forEach(problems::add);
        }
        problems.throwIfAny();
        List<String> notes = new ArrayList<>();
        List<Batch.Run> distinct = distinct(runs, notes);
        return new Batch(
                List.copyOf(varied),
                distinct,
                earlyStop.isOn() ? List.of(new Batch.Contest(earlyStop, distinct)) : List.of(),
                notes);
    }

    /** Other seeds for a grid, without another file. */
    private static Config withSeeds(Config file, String override) {
        try {
            String value = override.substring(SEEDS.length() + 1);
            return file.withValue(
                    SEEDS, ConfigFactory.parseString("v = " + value).getValue("v"));
        } catch (ConfigException e) {
            throw InvalidInputException.of("Invalid --set: " + override + " (expected " + SEEDS + "=[1, 2, 3])");
        }
    }

    /** Without those that do again what an earlier one does, because a key that varies has no effect there. */
    private static List<Batch.Run> distinct(List<Batch.Run> runs, List<String> notes) {
        Map<Map<Key<?>, Object>, Batch.Run> first = new HashMap<>();
        List<Batch.Run> distinct = new ArrayList<>();
        for (Batch.Run run : runs) {
            Batch.Run same = first.putIfAbsent(run.configuration().effective(), run);
            // Who lists one configuration twice wants it twice.
            if (same == null || same.configuration().equals(run.configuration())) {
                distinct.add(run);
            } else {
                notes.add(run.label() + " would repeat " + same.label() + ", and is left out");
            }
        }
        return distinct;
    }

    /** Runs of a batch share the processes that a GPU's algorithms are chosen for. */
    private static void refuseSeveralAlgorithms(List<Batch.Run> runs, Problems problems) {
        List<String> chosen = runs.stream()
                .map(Batch.Run::configuration)
                .filter(configuration -> CrossChecks.isPresetOfTorch(new Inspection(configuration, Set.of())))
                .map(configuration ->
                        configuration.value(Keys.MODEL_GPU_ALGORITHMS).label())
                .distinct()
                .toList();
        if (chosen.size() > 1) {
            problems.invalid(
                    Keys.MODEL_GPU_ALGORITHMS.name(),
                    String.join(" and ", chosen),
                    "the same value in all runs of a batch, because they share their processes");
        }
    }

    private static void refuseVaried(List<String> overrides, Set<Key<?>> varied, KeyProblems problems) {
        for (String override : overrides) {
            String path =
                    override.substring(0, Math.max(0, override.indexOf('='))).strip();
            if (varied.stream().anyMatch(key -> key.name().equals(path))) {
                problems.invalid("--set", override, "a key that the batch does not vary");
            }
        }
    }
}
