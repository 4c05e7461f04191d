package org.quorumsgd.dl4j.spark;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.broadcast.Broadcast;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.AgentRules;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.agent.StartedProblem;
import org.quorumsgd.dl4j.MinibatchProblem;
import org.quorumsgd.dl4j.StepCounts;
import org.quorumsgd.dl4j.TrainableNetwork;
import org.quorumsgd.engine.DeadlineRule;
import org.quorumsgd.engine.JobLabels;
import org.quorumsgd.engine.LocalProperties;
import org.quorumsgd.engine.SparkEnsemble;
import org.quorumsgd.ensemble.QuorumLoop;
import org.quorumsgd.ensemble.QuorumRules;
import org.quorumsgd.ensemble.RoundRecord;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.schedule.Period;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One fit: agents are placed, do their rounds, and the network gets the quorum. */
final class Fit {
    private static final Logger LOG = LoggerFactory.getLogger(Fit.class);
    private static final int CUT_EVERY_ROUNDS = 50;
    private static final AtomicLong FITS = new AtomicLong();

    private final JavaSparkContext context;
    private final Trainee trainee;
    private final TrainableNetwork network;
    private final MasterSettings settings;
    private final RoundListeners listeners;
    private final @Nullable QuorumTrainingStats stats;

    Fit(Trainee trainee, MasterSettings settings, RoundListeners listeners, @Nullable QuorumTrainingStats stats) {
        this.context = trainee.context();
        this.trainee = trainee;
        this.network = trainee.network();
        this.settings = settings;
        this.listeners = listeners;
        this.stats = stats;
    }

    /**
     * Trains.
     *
     * @param before where the last fit left the agents
     * @return where this one leaves them
     */
    @Nullable
    StandingAgents run(MinibatchSupply supply, @Nullable StandingAgents before) {
        Instant begin = Instant.now();
        int atMost = settings.agents != null ? settings.agents : context.defaultParallelism();
        TrainingRules rules =
                new TrainingRules(settings, network, atMost); // It checks the network before any data move.
        DealtMinibatches dealt = supply.deal(atMost);
        if (dealt.count() == 0) {
            LOG.warn("There are no examples to fit, so the network is unchanged");
            return before;
        }
        if (dealt.agents() < atMost) {
            LOG.warn("{} minibatches for {} agents: {} of them train", dealt.count(), atMost, dealt.agents());
            rules = new TrainingRules(settings, network, dealt.agents());
        }
        Model start = network.parameters();
        boolean goesOn = before != null && before.fit(network, start, dealt.agents());
        StandingAgents after = train(rules, dealt, start, goesOn ? before : null);
        if (stats != null) {
            stats.add(QuorumTrainingStats.FIT, begin);
        }
        return after;
    }

    private StandingAgents train(
            TrainingRules rules, DealtMinibatches dealt, Model start, @Nullable StandingAgents from) {
        long firstStep = from == null ? 0 : from.step();
        int stepsAnEpoch = dealt.stepsAnEpoch();
        StepCounts counts = new StepCounts(firstStep, network.iteration(), network.epoch(), stepsAnEpoch);
        AgentRules agentRules = rules.agentRules(counts);
        double firstRate = from == null ? rules.firstRate() : from.firstRate();
        QuorumRules quorumRules = rules.quorumRules(counts, firstRate);
        long rounds = rules.rounds(stepsAnEpoch);
        String name = "fit-" + FITS.incrementAndGet();
        List<Broadcast<AgentState>> sent = new ArrayList<>();
        Problem problem = new MinibatchProblem(
                rules.recipe(),
                rules.updated() ? network.parametersAndUpdater() : start,
                dealt.minibatches(),
                counts,
                new RandomStreams(settings.seed),
                rules.updated());
        if (from != null) {
            from.states().forEach(state -> sent.add(context.broadcast(state)));
            // One broadcast an agent, so that an executor fetches those of its own agents only.
            List<Broadcast<AgentState>> states = new ArrayList<>(sent);
            problem = new StartedProblem(problem, agent -> states.get(agent).value());
        }
        try (LocalProperties restored = LocalProperties.save(context);
                SparkEnsemble ensemble = new SparkEnsemble(
                        context,
                        new JobLabels(context.sc().applicationId() + "-" + name, name, rounds),
                        problem,
                        dealt.agents(),
                        agentRules,
                        quorumRules.coupled(),
                        CUT_EVERY_ROUNDS,
                        rules.nextGradient(),
                        DeadlineRule.WAIT)) {
            QuorumLoop loop = from == null
                    ? new QuorumLoop(ensemble, agentRules, quorumRules, rules.period())
                    : QuorumLoop.resume(ensemble, agentRules, quorumRules, Period.of(rules.period()), from.loop());
            loop.describe(problem.blocks());
            try {
                epochs(loop, rounds, stepsAnEpoch, dealt.agents() * settings.batchSizePerWorker);
            } finally {
                // After a divergence: the quorum of the last good round.
                network.setParameters(loop.reported());
            }
            return new StandingAgents(
                    network,
                    network.parameters(),
                    ensemble.ask("where the agents stand", new TakeState()),
                    loop.state(),
                    firstRate);
        } finally {
            sent.forEach(Broadcast::destroy);
        }
    }

    /** @param examples that agents take in a step */
    private void epochs(QuorumLoop loop, long rounds, int stepsAnEpoch, int examples) {
        int iteration = network.iteration();
        int epoch = network.epoch();
        long firstStep = loop.step();
        listeners.epochStart(network);
        for (long round = 0; round < rounds; round++) {
            long done = loop.step() - firstStep;
            int passes = (int) Math.min(done / stepsAnEpoch, settings.epochsPerFit - 1L);
            if (passes > network.epoch() - epoch) {
                listeners.epochEnd(network);
                network.count(network.iteration(), epoch + passes);
                listeners.epochStart(network);
            }
            Instant begin = Instant.now();
            RoundRecord record = loop.advance();
            network.count(Math.toIntExact(iteration + loop.step() - firstStep), network.epoch());
            network.setScore(record.trainLoss());
            trainee.score().accept(record.trainLoss());
            if (stats != null) {
                stats.add(QuorumTrainingStats.ROUND, begin);
                stats.addAgents(record, begin);
            }
            listeners.roundDone(network, loop, Math.toIntExact(examples * (loop.step() - firstStep - done)));
        }
        listeners.epochEnd(network);
    }
}
