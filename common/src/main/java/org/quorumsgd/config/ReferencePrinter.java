package org.quorumsgd.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Writes {@code conf/reference.conf}, {@code docs/configuration.md} and the parameters of the Python estimators from {@link Keys}. */
public final class ReferencePrinter {
    static final String COMMAND = "mvn -q -pl common compile exec:java";
    static final Path REFERENCE = Path.of("conf", "reference.conf");
    static final Path DOCUMENT = Path.of("docs", "configuration.md");
    static final Path PYTHON = Path.of("python", "quorumsgd", "_keys.py");

    private static final String FREE = "May change on --resume.";

    /** What the planner, the recipes of PyTorch models and images, and Hugging Face's arguments choose beside those of a table. */
    private static final Set<Key<?>> ALSO_CHOSEN = Set.of(
            Keys.AGENTS,
            Keys.SEED,
            Keys.COUPLING_GAIN,
            Keys.EXCHANGE_DELAY,
            Keys.QUORUM_REPORTED,
            Keys.STATE_MAGNIFICATION,
            Keys.GRADIENT_CLIP_NORM,
            Keys.EVALUATION_BATCH_SIZE,
            Keys.PROBE_BATCH_SIZE,
            Keys.MODEL_PRESET,
            Keys.MODEL_LABEL_SMOOTHING,
            Keys.PYTHON_MAXIMIZE,
            Keys.PYTHON_MINIMIZE,
            Keys.DATA_FORMAT,
            Keys.DATA_TEST_FRACTION,
            Keys.DATA_VALIDATION_FRACTION,
            Keys.DATA_ENTITY_COLUMN,
            Keys.CLOCK,
            Keys.OUTER_FORM,
            Keys.PROBLEM,
            Keys.PLACEMENT);

    private ReferencePrinter() {}

    /** Writes the files below the repository's root, the one argument. */
    public static void main(String... arguments) throws IOException {
        Path root = Path.of(arguments[0]);
        write(root.resolve(REFERENCE), reference());
        write(root.resolve(DOCUMENT), document());
        write(root.resolve(PYTHON), PythonKeysPrinter.module());
    }

    private static void write(Path file, String content) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, content);
    }

    /** Every key with its default as HOCON, under its meaning, unit and bound. */
    static String reference() {
        return """
                # Every key with its default. A run's file needs only what differs from these.
                # Printed from Keys.java by: %s
                """.formatted(COMMAND)
                + HoconWriter.write(Configuration.defaults(), ReferencePrinter::comment)
                + ofBatches();
    }

    /** Commented out: a file with a batch section is not one run. */
    private static String ofBatches() {
        StringBuilder out = new StringBuilder(
                "\n# Of a file for quorum batch, beside batch.grid, runs, zip and random (docs/batches.md):\n");
        for (Key<?> key : EarlyStopSection.KEYS) {
            out.append("\n").append(comment(key).replace(" " + FREE, ""));
            out.append("# ")
                    .append(key.name())
                    .append(" = ")
                    .append(defaultOf(key))
                    .append("\n");
        }
        return out.toString();
    }

    private static <T> String defaultOf(Key<T> key) {
        return HoconWriter.value(key.json(key.defaultValue()));
    }

    private static String comment(Key<?> key) {
        String unit = key.unit().isEmpty() ? "" : " Unit: " + key.unit() + ".";
        String free = mayChange(key) ? " " + FREE : "";
        return "# " + key.text() + unit + "\n# Allowed: " + key.expected() + "." + free + "\n";
    }

    /** A resumed run ignores another value of the keys that it keeps. */
    private static boolean mayChange(Key<?> key) {

        return key.isFree() && !key.isKept() && !key.equals(Keys.EVALUATION_EVERY_EPOCHS); // whose own text says when
    }

    /** Returns whether Quorum may choose the key's value. The estimators leave the defaults of only some such keys open. */
    static boolean isAutomatic(Key<?> key) {
        return EstimatorKeys.isAutomatic(key) || ALSO_CHOSEN.contains(key);
    }

    /** One Markdown table per section. */
    static String document() {
        StringBuilder out = new StringBuilder("""
                # Configuration

                A run is described by a [HOCON](https://github.com/lightbend/config/blob/main/HOCON.md) file that sets what differs
                from the defaults below; `--set path=value` sets single keys on the command line and wins over the file.
                These keys include all hyperparameters. Unknown keys and invalid values are all reported at once, before any work starts.
                A key that has no effect in your run gets a warning.
                For a default that is marked *automatic*, Quorum may choose another value from the model and the data, unless you set the key.
                `bin/quorum check` prints what it has chosen.
                Quote paths in files, because `//` starts a comment there. `null` means that a key is not set.
                A whole number without an upper bound must be less than 2^31.
                A resumed run may change only the keys that are marked for it. These control the length of a run, its output and its
                fault tolerance, but not the result of any round.

                This page is generated from `Keys.java` by `%s`.
                """.formatted(COMMAND));
        String section = null;
        for (Key<?> key : keys()) {
            if (!key.section().equals(section)) {
                section = key.section();
                out.append("\n## ").append(section.isEmpty() ? "The run" : "`" + section + "`");
                out.append("\n\n| Key | Default | Unit | Allowed | Meaning |\n|---|---|---|---|---|\n");
            }
            out.append(String.format(
                    Locale.ROOT,
                    "| `%s` | `%s`%s | %s | %s | %s |%n",
                    key.name(),
                    defaultOf(key),
                    isAutomatic(key) ? " (automatic)" : "",
                    cell(key.unit()),
                    cell(key.expected().replace(" and < 2^31", "")),
                    cell(Keys.all().contains(key) && mayChange(key) ? key.text() + " " + FREE : key.text())));
        }
        return out.toString();
    }

    private static List<Key<?>> keys() {
        List<Key<?>> keys = new ArrayList<>(Keys.all());
        keys.addAll(EarlyStopSection.KEYS);
        return keys;
    }

    private static String cell(String text) {
        return text.replace("|", "\\|");
    }
}
