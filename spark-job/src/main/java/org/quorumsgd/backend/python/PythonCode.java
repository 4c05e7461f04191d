package org.quorumsgd.backend.python;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.data.PerCommand;
import org.quorumsgd.data.arrow.RowForm;

/**
 * The user's code, as {@code model.python} names it.
 *
 * @param reference {@code package.module:function}, which executors import; or {@code name.py:function} or {@code name.pkl}, without a directory
 * @param content of that file, which travels with the model; empty for a module
 * @param arguments of the function, each {@code name=value}
 */
@SuppressWarnings("ArrayRecordComponent") // nobody compares them
public record PythonCode(String reference, byte[] content, List<String> arguments) implements Serializable {
    private static final Pattern FILE = Pattern.compile("(.+\\.py)(:\\w+)|(.+\\.pkl)");
    /** The bytes of a pickle in which it names its libraries, before any weights that it may hold. */
    private static final int BEGINNING = 1 << 16;

    private static final PerCommand<String, byte[]> FILES = new PerCommand<>();

    private static final String ADAPTER = "quorumsgd.torch.adapters.huggingface";

    /** It is not part of a longer name or of a path. */
    private static final Pattern LIBRARY = Pattern.compile("(?<![\\w/-])transformers(?![\\w/-])");

    private static final Pattern SETS_UP = Pattern.compile("\\b(environ|putenv|dotenv|sys\\.path|unsloth)\\b");

    /** @throws InvalidInputException if the configuration names a file that cannot be read */
    public static PythonCode read(Configuration configuration, org.apache.hadoop.conf.Configuration hadoop) {
        String given = configuration.value(Keys.MODEL_PYTHON).orElseThrow();
        List<String> arguments = configuration.value(Keys.PYTHON_ARGUMENTS);
        Matcher file = FILE.matcher(given);
        if (!file.matches()) {
            return new PythonCode(given, new byte[0], arguments);
        }
        String name = Objects.requireNonNullElse(file.group(1), given);
        try {
            // Like a configuration, a source file is looked for on the driver's disk first. That is where --files puts
            // it.
            Path path = file.group(1) != null && new File(name).isFile()
                    ? new Path(new File(name).toURI())
                    : new Path(name);
            return new PythonCode(
                    path.getName() + Objects.requireNonNullElse(file.group(2), ""),
                    FILES.get(hadoop, name, unread -> content(path, hadoop)),
                    arguments);
        } catch (UncheckedIOException | IllegalArgumentException e) {
            throw InvalidInputException.of("Invalid " + Keys.MODEL_PYTHON.name() + ": " + given
                    + " (expected a file that the driver can read, which in cluster mode --files provides; "
                    + Objects.requireNonNullElse(e.getCause(), e).getMessage() + ")");
        }
    }

    /** Lets a name stand for code in memory, for all that is planned with this Hadoop configuration. */
    public static void provide(org.apache.hadoop.conf.Configuration hadoop, String name, byte[] content) {
        FILES.get(hadoop, name, unread -> content);
    }

    private static byte[] content(Path file, org.apache.hadoop.conf.Configuration hadoop) {
        try (InputStream in = file.getFileSystem(hadoop).open(file)) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** What the code may know of its run, as {@code Run} in {@code adapters/base.py}. See {@link Layout}. */
    record Run(
            @Nullable Map<String, List<Integer>> shapes,
            @Nullable RowForm form,
            @Nullable String blueprint,
            boolean hasFlashAttention,
            boolean skipsRecognition,
            boolean zeroBatchIndex,
            boolean ignoresSftArguments,
            boolean plainTexts,
            boolean cutsPromptEnd)
            implements Serializable {
        /** Returns that of a model which is to be trained. */
        static Run of(Map<String, List<Integer>> shapes, RowForm form) {
            return new Run(
                    shapes, form.equals(RowForm.PLAIN) ? null : form, null, false, false, false, false, false, false);
        }

        RowForm rowForm() {
            return Objects.requireNonNullElse(form, RowForm.PLAIN);
        }

        /** Returns that of an agent. */
        static Run of(Layout layout) {
            return of(layout, null, false);
        }

        /** Returns that of a model which is only to be restored. */
        static Run ofTrained(Layout layout) {
            return of(layout, layout.blueprint(), layout.hasFlashAttention());
        }

        private static Run of(Layout layout, @Nullable String blueprint, boolean hasFlashAttention) {
            return new Run(
                    layout.shapes(),
                    layout.form(),
                    blueprint,
                    hasFlashAttention,
                    layout.skipsRecognition(),
                    layout.zeroBatchIndex(),
                    layout.ignoresSftArguments(),
                    layout.plainTexts(),
                    layout.cutsPromptEnd());
        }
    }

    /**
     * Returns the modules that take seconds to import, and that every worker would import again. They read the environment then, so none are
     * imported ahead of the user's own code if that may set it first.
     */
    Optional<String> libraries() {
        String text = new String(content, 0, Math.min(content.length, BEGINNING), StandardCharsets.ISO_8859_1);
        return text.contains(ADAPTER)
                        || (LIBRARY.matcher(text).find()
                                && !SETS_UP.matcher(text).find())
                ? Optional.of(
                        "transformers.modeling_utils transformers.models.auto.modeling_auto transformers.optimization")
                : Optional.empty();
    }

    /** Tells a worker which model to build. */
    void sendTo(Worker worker, long seed, Run run) {
        worker.send("build", reference, content, arguments, seed, run);
    }

    /** Returns the name under which a run keeps the file of a reference; a module has none. */
    static Optional<String> savedAs(String reference) {
        Matcher file = FILE.matcher(reference);
        return file.matches() ? Optional.of(file.group(1) != null ? "model.py" : "model.pkl") : Optional.empty();
    }
}
