package org.quorumsgd.session;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.quorumsgd.agent.AgentRules;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.agent.StartedProblem;
import org.quorumsgd.engine.TaskHadoop;
import org.quorumsgd.ensemble.CurvatureEstimate;
import org.quorumsgd.ensemble.Ensemble;
import org.quorumsgd.ensemble.GradientMeasures;
import org.quorumsgd.ensemble.LoopState;
import org.quorumsgd.ensemble.QuorumLoop;
import org.quorumsgd.ensemble.QuorumRules;
import org.quorumsgd.ensemble.RoundRecord;
import org.quorumsgd.experiment.Experiment;
import org.quorumsgd.files.AgentStateFiles;
import org.quorumsgd.files.Checkpoint;
import org.quorumsgd.files.UnwrittenException;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.schedule.Period;
import org.quorumsgd.vector.VectorStore;

/** All agents together, once a round. They keep their states where they live. */
final class RoundExchange implements Exchange {
    private final Ensemble ensemble;
    private final QuorumLoop loop;

    RoundExchange(Experiment experiment, Problem problem, Ensembles ensembles, Optional<Checkpoint> from) {
        AgentRules agents = experiment.agentRules();
        QuorumRules rules = experiment.quorumRules();
        Period period = experiment.length().period();
        Problem starting = from.map(checkpoint -> resumed(problem, checkpoint.directory(), checkpoint.steps()))
                .orElse(problem);
        this.ensemble = ensembles.together(starting, agents, rules.coupled());
        this.loop = Ensembles.driving(
                ensemble,
                () -> from.map(checkpoint ->
                                QuorumLoop.resume(ensemble, agents, rules, period, (LoopState) checkpoint.state()))
                        .orElseGet(() -> new QuorumLoop(ensemble, agents, rules, period)));
    }

    private static Problem resumed(Problem problem, String checkpoint, long step) {
        return new StartedProblem(
                problem, agent -> AgentStateFiles.read(TaskHadoop.configuration(), checkpoint, agent, step));
    }

    @Override
    public QuorumLoop loop() {
        return loop;
    }

    @Override
    public VectorStore store() {
        return ensemble.store();
    }

    @Override
    public RoundDetail detail(RoundRecord record, List<ParameterBlock> blocks) {
        return RoundDetail.of(
                store(), record.reports().stream().map(ensemble::position).toList(), record.centre(), blocks);
    }

    @Override
    public Map<String, String> saveAgents(String checkpoint) throws IOException {
        Map<String, String> vectors = new TreeMap<>();
        for (SaveAgent.Saved saved : ensemble.ask("checkpoint", new SaveAgent(checkpoint))) {
            if (!saved.failure().isEmpty()) {
                throw new UnwrittenException(saved.failure());
            }
            vectors.putAll(saved.hashes());
        }
        return vectors;
    }

    @Override
    public GradientMeasures gradientMeasures() {
        return GradientMeasures.of(ensemble, loop);
    }

    @Override
    public Optional<CurvatureEstimate> curvature(RandomStreams streams, int steps) {
        return Optional.of(CurvatureEstimate.of(ensemble, loop, streams, steps));
    }

    @Override
    public void close() {
        ensemble.close();
    }
}
