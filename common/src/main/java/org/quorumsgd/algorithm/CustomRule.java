package org.quorumsgd.algorithm;

import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.config.RuleSettings;
import org.quorumsgd.quorum.QuorumState;
import org.quorumsgd.rule.CouplingRule;
import org.quorumsgd.rule.Round;
import org.quorumsgd.rule.Update;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.SliceArrays;
import org.quorumsgd.vector.Vector;

/** A user's rule. What it returns is checked, and what it throws ends the run with one line. */
final class CustomRule extends SynchronousRule {
    private static final long serialVersionUID = 1L;

    private final String name;
    private final CouplingRule rule;

    CustomRule(RuleSettings settings, String name, CouplingRule rule) {
        super(settings);
        this.name = name;
        this.rule = guarded("its fields", () -> sendable(rule));
    }

    @Override
    public boolean isCustom() {
        return true;
    }

    @Override
    public boolean beginsAtQuorum() {
        return guarded("beginsAtQuorum", rule::beginsAtQuorum);
    }

    @Override
    public boolean lags() {
        return guarded("lags", rule::lags);
    }

    @Override
    public Optional<String> instability() {
        return guarded("instability", rule::instability);
    }

    @Override
    public QuorumState start(Vector centre) {
        return guarded("start", () -> {
            QuorumState state = rule.start(centre.copy());
            return new QuorumState(
                    copy("quorum variable", state.quorum(), centre.length()),
                    copy("rate", state.rate(), state.rate().length() == 0 ? 0 : centre.length()),
                    copy("squares", state.squares(), state.squares().length() == 0 ? 0 : centre.length()));
        });
    }

    @Override
    public double[] gains(Round round) {
        return shown(round, "gains", guarded -> {
            double[] gains = hasGain() ? rule.gains(guarded).clone() : round.gains();
            if (gains.length != round.gains().length
                    || !DoubleStream.of(gains).allMatch(gain -> gain >= 0 && Double.isFinite(gain))) {
                throw new IllegalArgumentException("Invalid gains: " + Arrays.toString(gains) + " (expected "
                        + round.gains().length + " finite numbers >= 0)");
            }
            return gains;
        });
    }

    @Override
    public Update update(Round round) {
        String where = "update after step " + round.step();
        Update own = shown(round, "update", guarded -> sendable(rule.update(guarded)));
        return slice -> guarded(where, () -> {
            QuorumState next = own.next(slice);
            return new QuorumState(
                    copy("quorum variable", next.quorum(), slice.length()),
                    copy("rate", next.rate(), slice.state().rate().length()),
                    copy("squares", next.squares(), slice.state().squares().length()));
        });
    }

    /** The engine shares a result that is an input, which a rule might return for some slices only. */
    private static Vector copy(String what, Vector vector, int length) {
        if (vector.length() != length) {
            throw new IllegalArgumentException("Invalid length of the " + what + ": " + vector.length() + " (expected "
                    + length + "; start says which vectors the state has)");
        }
        return HeapVector.owning(SliceArrays.copyOf(vector.hostValues()));
    }

    /** Fails in every placement for what only some would have to send. */
    private static <T> T sendable(T object) {
        try (ObjectOutputStream out = new ObjectOutputStream(OutputStream.nullOutputStream())) {
            out.writeObject(Objects.requireNonNull(object, "It has returned null"));
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "It refers to a " + e.getMessage() + ", which cannot be sent to executors", e);
        }
        return object;
    }

    /** A failure of the cluster during a sum is not the rule's. It is passed on as it is, even if the rule catches it. */
    private <T> T shown(Round round, String method, Function<Round, T> call) {
        String where = method + " after step " + round.step();
        GuardedRound shown = new GuardedRound(round, term -> {
            Round.Term own = sendable(term);
            return slice -> guarded(where, () -> own.of(slice));
        });
        try {
            return guarded(where, () -> call.apply(shown));
        } finally {
            shown.repeatFailure();
        }
    }

    private <T> T guarded(String where, Supplier<T> call) {
        try {
            return call.get();
        } catch (Exception | LinkageError | AssertionError | StackOverflowError e) {
            throw failure(name, where, e);
        }
    }

    static InvalidInputException failure(String name, String where, Throwable thrown) {
        String place = Stream.of(thrown.getStackTrace())
                .filter(frame -> frame.getClassName().startsWith(name))
                .findFirst()
                .map(frame -> " at " + frame.getFileName() + ":" + frame.getLineNumber())
                .orElse("");
        return InvalidInputException.of(
                PlainLine.of("The rule " + name + " has failed in " + where + place + ": " + thrown));
    }
}
