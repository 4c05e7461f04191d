package org.quorumsgd.ensemble;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.AgentReport;
import org.quorumsgd.compress.Compression;
import org.quorumsgd.quorum.Merging;
import org.quorumsgd.quorum.QuorumDynamics;
import org.quorumsgd.rule.Round;
import org.quorumsgd.rule.Slice;
import org.quorumsgd.rule.Tensor;
import org.quorumsgd.rule.Update;
import org.quorumsgd.vector.ExactSum;
import org.quorumsgd.vector.Piecewise;
import org.quorumsgd.vector.SliceFunction;
import org.quorumsgd.vector.Vector;
import org.quorumsgd.vector.VectorStore;

/** Shows one group's round to the rule, and takes the step that the rule decides on. */
final class GroupRound implements Round {
    /**
     * What the groups share.
     *
     * @param exchanged whether the round began with an exchange
     * @param exchangesNext whether the next one will
     * @param beta see {@link QuorumDynamics#next}, also for the learning rate
     * @param pull the factor of an outer step
     * @param averaged see {@link QuorumStep}, also for the following two
     */
    record Shared(
            VectorStore store,
            List<Tensor> tensors,
            QuorumRules rules,
            long step,
            double remaining,
            boolean exchanged,
            boolean exchangesNext,
            double beta,
            double learningRate,
            double momentumShare,
            double pull,
            long averaged,
            Compression back,
            @Nullable SliceFunction measures) {}

    private final Shared shared;
    private final List<AgentReport> reports;
    private final List<Vector> inputs;
    private final CommonVectors before;
    private final double[] configured;
    private final Map<String, Double> memory;
    private final Map<String, Double> reported = new LinkedHashMap<>();
    private double[] gains;
    /** The dynamics that a rule follows say in which rounds without an exchange they move. */
    private boolean moves;

    /** @param agents their positions, then their velocities */
    GroupRound(
            Shared shared,
            List<AgentReport> reports,
            List<Vector> agents,
            CommonVectors before,
            double[] configured,
            Map<String, Double> memory) {
        this.shared = shared;
        this.reports = reports;
        this.inputs = Stream.concat(agents.stream(), before.list().stream()).toList();
        this.before = before;
        this.configured = configured;
        this.gains = configured;
        this.moves = shared.exchangesNext;
        this.memory = new TreeMap<>(memory);
    }

    /** Asks the rule for the gains and the update, and takes the {@link QuorumStep}. */
    QuorumStep.Taken exchange() {
        QuorumRules rules = shared.rules;
        gains = rules.rule().gains(this);
        Update update = rules.rule().update(this);
        QuorumStep step = new QuorumStep(
                gains,
                moves ? update : null,
                rules.reporting(),
                shared.averaged,
                step(),
                rules.merging(),
                shared.back,
                shared.measures);
        return step.take(shared.store, inputs, rules.isPiecewise());
    }

    double[] decidedGains() {
        return gains;
    }

    Map<String, Double> reported() {
        return reported;
    }

    @Override
    public long step() {
        return shared.step;
    }

    @Override
    public double remaining() {
        return shared.remaining;
    }

    @Override
    public double[] losses() {
        return reports.stream().mapToDouble(AgentReport::trainLoss).toArray();
    }

    @Override
    public double[] gains() {
        return configured.clone();
    }

    @Override
    public List<Tensor> tensors() {
        return shared.tensors;
    }

    @Override
    public Map<String, Double> memory() {
        return memory;
    }

    @Override
    public void report(String name, double value) {
        reported.put(Objects.requireNonNull(name, "name"), value);
    }

    @Override
    public double sum(Term term) {
        return shared.store
                .map("sum for the rule", inputs, new Piecewise(summing(term, gains, shared.rules.merging())))
                .sum(0);
    }

    private static SliceFunction summing(Term term, double[] gains, Merging merging) {
        return (begin, values) -> SliceFunction.Result.of(List.of(ExactSum.of(
                term.of(QuorumStep.Gathered.of(begin, values, gains, merging).slice()))));
    }

    @Override
    public Update follow(QuorumDynamics dynamics) {
        moves = dynamics.movesAfter(shared.exchanged, shared.exchangesNext);
        if (!moves) {
            return Slice::state;
        }
        Vector centre = before.weightedCentre();
        Vector quorum = before.quorum().quorum();
        // Not slice by slice: the order of this sum decides the bits of the run.
        QuorumDynamics steered = dynamics.withMomentumShare(shared.momentumShare)
                .byCoordinate(
                        () -> shared.store.whole("lag of the quorum", () -> Math.sqrt(centre.squaredDistance(quorum))))
                .pulledBy(shared.pull);
        double beta = shared.beta;
        double learningRate = shared.learningRate;
        return slice -> steered.next(slice.state(), slice.earlierCentre(), slice.centre(), beta, learningRate);
    }
}
