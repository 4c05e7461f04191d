package org.quorumsgd.training.experiment;

import java.io.Serializable;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.AgentRules;
import org.quorumsgd.algorithm.Stepping;
import org.quorumsgd.algorithm.SynchronousRule;
import org.quorumsgd.asynchronous.AsynchronousRules;
import org.quorumsgd.backend.saved.RecordedTable;
import org.quorumsgd.config.ClockName;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.OptimiserName;
import org.quorumsgd.config.PeriodRule;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.config.Problems;
import org.quorumsgd.decentralized.DecentralizedRules;
import org.quorumsgd.decentralized.Topology;
import org.quorumsgd.engine.DeadlineRule;
import org.quorumsgd.engine.NextGradient;
import org.quorumsgd.ensemble.QuorumRules;
import org.quorumsgd.schedule.Delay;
import org.quorumsgd.schedule.Schedule;
import org.quorumsgd.selection.SelectionRules;
import org.quorumsgd.training.workload.PlateauScheduler;
import org.quorumsgd.training.workload.RunLength;
import org.quorumsgd.training.workload.WorkerNeeds;
import org.quorumsgd.training.workload.Workload;

/**
 * A configuration put together: everything checked that can be checked without reading the data.
 *
 * @param topology of agents without a server; null for others
 */
public record Experiment(
        Configuration configuration,
        Workload workload,
        @Nullable Topology topology) implements Serializable {

    /** @throws InvalidInputException with every problem of data, model and topology */
    public static Experiment prepare(Configuration configuration, org.apache.hadoop.conf.Configuration hadoop) {
        return prepare(configuration, hadoop, Optional.empty(), Optional.empty());
    }

    /**
     * Does the same for a run that may have recorded how it prepares its table.
     *
     * @param scratch where executors may already write the rows for training
     */
    public static Experiment prepare(
            Configuration configuration,
            org.apache.hadoop.conf.Configuration hadoop,
            Optional<RecordedTable> recorded,
            Optional<String> scratch) {
        Problems problems = new Problems();
        Topology topology = problems.attempt(() -> Topologies.of(configuration, hadoop));
        Workload workload = problems.attempt(() -> Workload.prepare(configuration, hadoop, recorded, scratch));
        if (workload != null && configuration.selectsByValidation() && !workload.hasValidationData()) {
            problems.invalid(
                    Keys.DATA_VALIDATION_FRACTION.name(),
                    configuration.value(Keys.DATA_VALIDATION_FRACTION),
                    "at least one validation example, which selection.keep = best and selection.patience need");
        }
        problems.throwIfAny();
        Objects.requireNonNull(workload, "workload");
        return new Experiment(workload.configuration(), workload, topology);
    }

    public int agents() {
        return configuration.value(Keys.AGENTS);
    }

    public RunLength length() {
        return RunLength.of(configuration, workload.examplesPerEpoch());
    }

    public AgentRules agentRules() {
        AgentRules rules = Rules.agentRules(configuration, length());
        Schedule rate = rules.learningRate();
        return workload.optimiser()
                .rateFactor()
                .map(factor -> new AgentRules(
                        rules.optimiser(),
                        step -> rate.at(step) * factor.at(step),
                        rules.clip(),
                        rules.decay(),
                        rules.compression()))
                .orElse(rules);
    }

    public SelectionRules selectionRules() {
        return Rules.selection(configuration);
    }

    public QuorumRules quorumRules() {
        QuorumRules rules = Rules.quorumRules(
                        configuration,
                        length(),
                        agentRules().learningRate(),
                        workload.optimiser()
                                .onPlateau()
                                .map(PlateauScheduler::rule)
                                .orElse(null))
                .delayedBy(new Delay(configuration.value(Keys.EXCHANGE_DELAY), length().plannedSteps(configuration)))
                .piecewise(configuration.rule().readsAgents()
                        || (configuration.value(Keys.GROUPS) == 1
                                && workload.workers()
                                        .filter(WorkerNeeds::isLarge)
                                        .isPresent()));
        return length().steering(configuration)
                .map(byLoss -> SynchronousRule.of(configuration).steer(byLoss, configuration, stepping(byLoss.steps())))
                .map(steered -> rules.decidedBy(steered, workload.merging()))
                .orElse(rules);
    }

    private Stepping stepping(long steps) {
        Schedule rate = agentRules().learningRate();
        double peak = LongStream.iterate(0, step -> step < steps, step -> step + 1 + steps / 1000)
                .mapToDouble(rate::at)
                .max()
                .orElseThrow();
        return new Stepping(
                workload.optimiser().hasAdaptiveRate()
                        || configuration.value(Keys.OPTIMISER_NAME).isAdam(),
                workload.optimiser().findsOwnRate(),
                workload.optimiser().momentumGain(),
                peak,
                workload.merging().isNearlyAllEmbeddings(workload.parameters()));
    }

    /** Multiplications with an addition each in the forward passes of a round, of all agents; NaN where nobody knows. */
    public double multiplyAddsOfRound() {
        return workload.multiplyAdds() * agents() * configuration.value(Keys.BATCH_SIZE) * length().localSteps();
    }

    /** Whether agents exchange in their own time. */
    public boolean isAsynchronous() {
        return configuration.value(Keys.CLOCK) != ClockName.NONE;
    }

    /** Whether the order of their commits is one that nothing but its record can repeat. */
    public boolean recordsOrder() {
        return configuration.value(Keys.CLOCK) == ClockName.REAL;
    }

    public AsynchronousRules asynchronousRules() {
        return ClockRules.of(configuration, length());
    }

    /** Whether agents exchange without a server. */
    public boolean isDecentralized() {
        return topology != null;
    }

    public DecentralizedRules decentralizedRules() {
        return ClockRules.decentralized(configuration, length(), Objects.requireNonNull(topology, "topology"));
    }

    public long plannedRounds() {
        return length().planned(configuration);
    }

    /** Returns the {@link RunLength#scheduledRounds} of the whole run. */
    public long scheduledRounds() {
        return scheduledRounds(plannedRounds(), length().plannedSteps(configuration));
    }

    /** Returns those after so many rounds and steps. */
    public long scheduledRounds(long rounds, long steps) {
        return length().scheduledRounds(configuration, rounds, steps);
    }

    /** The first scheduled round from this fraction of the run's length on after which the reported model is judged. */
    public long judgedRound(double fraction) {
        RunLength length = length();
        long from = Math.max(1, (long) Math.ceil(fraction * scheduledRounds() - 1e-9));
        long everySteps = length.steps(configuration.value(Keys.EVALUATION_EVERY_EPOCHS));
        return Math.min(scheduledRounds(), length.firstPeriodEnd(from, everySteps));
    }

    /** A round that begins with its exchange has no gradient that could be begun before the quorum variable is known. */
    public NextGradient nextGradient() {
        return configuration.value(Keys.GRADIENT_PREFETCH)
                        && !configuration.rule().beginsAtQuorum()
                        && !configuration.value(Keys.COUPLING_PERIOD_RULE).isSteered()
                ? NextGradient.EARLY
                : NextGradient.WHEN_ASKED;
    }

    public DeadlineRule deadline() {
        return new DeadlineRule(
                configuration.value(Keys.DEADLINE_ACTION),
                configuration.value(Keys.DEADLINE_FACTOR),
                configuration.value(Keys.DEADLINE_FLOOR_SECONDS),
                configuration.value(Keys.DEADLINE_FRACTION));
    }

    /** The experiment in one sentence. */
    public String sentence() {
        return String.format(
                Locale.ROOT,
                "%s: %d %s%s, %s, %s %d, %s, %s%,d rounds",
                PlainLine.of(configuration.value(Keys.NAME)),
                agents(),
                agents() == 1 ? "agent" : "agents",
                configuration.value(Keys.GROUPS) == 1 ? "" : " in " + configuration.value(Keys.GROUPS) + " groups",
                coupling(),
                switch (configuration.value(Keys.COUPLING_PERIOD_RULE)) {
                    case FIXED, STEERED_FIXED -> "period";
                    case QUADRATIC, SPREAD -> "mean period";
                    case STEERED -> "steered period up to";
                },
                length().period().stepsPerExchange(),
                workload.description(),
                configuration.value(Keys.COUPLING_PERIOD_RULE) == PeriodRule.STEERED ? "at least " : "",
                plannedRounds());
    }

    private String coupling() {
        if (!configuration.rule().isCoupled()) {
            return "uncoupled";
        }
        String gain = configuration.rule().hasGain() ? ", gain " + configuration.value(Keys.COUPLING_GAIN) : "";
        String graph = isDecentralized()
                ? ", " + configuration.value(Keys.TOPOLOGY_GRAPH).label()
                : "";
        return configuration.algorithm()
                + (isAsynchronous() ? " on a " + configuration.value(Keys.CLOCK).label() + " clock" : "")
                + gain
                + graph;
    }

    /** In which one agent tells its position in a round. */
    public long bytesOfAnAgent() {
        return agentRules().compression().bytes(workload().parameters());
    }

    public boolean compresses() {
        return !agentRules().compression().isNone();
    }

    /** Whether each agent has a mean of squared gradients. */
    public boolean keepsSquares() {
        return agentRules().optimiser().keepsSquares();
    }

    /** Returns whether agents take steps after sending their positions. */
    public boolean delays() {
        return configuration.value(Keys.EXCHANGE_DELAY) > 0;
    }

    /** Returns the bytes of all that an agent carries from round to round, and writes into a checkpoint. */
    public double stateBytes() {
        int vectors = 1
                + (configuration.value(Keys.OPTIMISER_NAME) == OptimiserName.PYTHON ? 0 : 1)
                + (keepsSquares() ? 1 : 0)
                + (compresses() || delays() ? 1 : 0);
        return Float.BYTES
                * ((double) vectors * workload.parameters()
                        + workload.optimiser().stateFloats());
    }
}
