package org.quorumsgd.backend.python;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JacksonException;
import java.io.IOException;
import java.io.Serializable;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.store.RunDirectory;

/**
 * What the user's functions compute on a few rows, as {@code fingerprint.py} finds it. A run records it, and refuses a retry whose functions
 * differ. Their text is no measure for an unfinished run, since it may be repaired for a corrupt row.
 *
 * @param device numbers are compared only on the same one, because each draws other random numbers
 * @param kernels whatever else decides the rounding
 * @param training what a resumed run must keep
 * @param result what a finished run must keep besides
 */
public record Fingerprint(String device, String kernels, List<Trait> training, List<Trait> result)
        implements Serializable {
    public static final String FILE = "functions.json";

    private static final double SAME_KERNELS = 1e-5;
    /** Half precision rounds so coarsely. */
    private static final double OTHER_KERNELS = 0.05;

    /** One property of a function, as a text or as numbers. It is compared only if both fingerprints have it. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Trait(
            String function,
            String name,
            @Nullable String text,
            @Nullable List<Double> numbers) implements Serializable {}

    /** Returns this with the scheduler's rates, which only a run of the same length can share. */
    public Fingerprint with(Scheduler scheduler) {
        String kind = scheduler.exists() ? "given" : "missing";
        Stream<Trait> own = Stream.of(
                new Trait("scheduler", "it", kind, null),
                new Trait("scheduler", "the hash of its " + scheduler.steps() + " rates", scheduler.sha256(), null));
        return new Fingerprint(
                device, kernels, Stream.concat(training.stream(), own).toList(), result);
    }

    public void recordIn(RunDirectory run) throws IOException {
        run.write(FILE, out -> out.write(Messages.JSON.writeValueAsBytes(this)));
    }

    /** @throws InvalidInputException if the run has recorded other functions */
    public void requireAsIn(RunDirectory run) throws IOException {
        if (!run.files().has(FILE)) {
            return;
        }
        Fingerprint before;
        try {
            before = Messages.JSON.readValue(run.files().read(FILE), Fingerprint.class);
        } catch (JacksonException e) {
            throw InvalidInputException.of(
                    "Invalid " + run.path() + "/" + FILE + ": damaged (expected the file that training wrote)");
        }
        boolean isDone = run.manifest().status() == RunStatus.DONE;
        Optional<String> difference = Stream.concat(
                        differences(training, before.training, before),
                        isDone ? differences(result, before.result, before) : Stream.empty())
                .findFirst();
        if (difference.isPresent()) {
            throw InvalidInputException.of(difference.get()
                    + " as in the run to resume; for other functions, give the run another name, and "
                    + Keys.START_FROM.name() + " = " + run.path()
                    + (isDone ? "" : " with " + Keys.START_FROM_UNFINISHED.name() + " = true") + " for a warm start)");
        }
    }

    private Stream<String> differences(List<Trait> traits, List<Trait> recorded, Fingerprint before) {
        return traits.stream()
                .flatMap(now -> recorded.stream()
                        .filter(was -> was.function.equals(now.function) && was.name.equals(now.name))
                        .filter(was -> !Objects.equals(was.text, now.text) || !isClose(now, was, before))
                        .map(was -> "Invalid " + now.function + ": " + now.name
                                + (now.text == null
                                        ? " has changed (expected the same"
                                        : " is " + now.text + " (expected " + was.text + ",")));
    }

    private boolean isClose(Trait now, Trait was, Fingerprint before) {
        List<Double> one = now.numbers;
        List<Double> other = was.numbers;
        if (one == null || other == null || one.size() != other.size() || !device.equals(before.device)) {
            return true;
        }
        double distance = IntStream.range(0, one.size())
                .mapToDouble(index -> Math.pow(one.get(index) - other.get(index), 2))
                .sum();
        double length = other.stream().mapToDouble(value -> value * value).sum();
        return Math.sqrt(distance)
                <= Math.sqrt(length) * (kernels.equals(before.kernels) ? SAME_KERNELS : OTHER_KERNELS);
    }
}
