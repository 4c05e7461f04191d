package org.quorumsgd.algorithm;

import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.quorum.QuorumDynamics;
import org.quorumsgd.rule.Round;
import org.quorumsgd.rule.Tensor;
import org.quorumsgd.rule.Update;

/** The round that a user's rule sees. It guards the rule's terms, and remembers a job that has failed. */
final class GuardedRound implements Round {
    private final Round round;
    private final UnaryOperator<Term> guard;
    private @Nullable Throwable failure;

    GuardedRound(Round round, UnaryOperator<Term> guard) {
        this.round = round;
        this.guard = guard;
    }

    @Override
    public double sum(Term term) {
        Term guarded = guard.apply(term);
        return remembering(() -> round.sum(guarded));
    }

    private <T> T remembering(Supplier<T> job) {
        try {
            return job.get();
        } catch (Exception e) { // Spark's exceptions are checked but not declared
            failure = e;
            throw e;
        }
    }

    @SuppressWarnings("unchecked")
    <E extends Throwable> void repeatFailure() throws E {
        if (failure != null) {
            throw (E) failure;
        }
    }

    @Override
    public long step() {
        return round.step();
    }

    @Override
    public double remaining() {
        return round.remaining();
    }

    @Override
    public double[] losses() {
        return round.losses();
    }

    @Override
    public double[] gains() {
        return round.gains();
    }

    @Override
    public List<Tensor> tensors() {
        return round.tensors();
    }

    @Override
    public Map<String, Double> memory() {
        return round.memory();
    }

    @Override
    public void report(String name, double value) {
        round.report(name, value);
    }

    @Override
    public Update follow(QuorumDynamics dynamics) {
        return remembering(() -> round.follow(dynamics));
    }
}
