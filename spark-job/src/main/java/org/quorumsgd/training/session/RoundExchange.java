package org.quorumsgd.training.session;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.AgentQuestion;
import org.quorumsgd.agent.AgentRules;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.Groups;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.agent.Split;
import org.quorumsgd.agent.StartedProblem;
import org.quorumsgd.engine.TaskHadoop;
import org.quorumsgd.ensemble.Agents;
import org.quorumsgd.ensemble.CurvatureEstimate;
import org.quorumsgd.ensemble.Ensemble;
import org.quorumsgd.ensemble.GradientMeasures;
import org.quorumsgd.ensemble.LoopState;
import org.quorumsgd.ensemble.QuorumLoop;
import org.quorumsgd.ensemble.QuorumRules;
import org.quorumsgd.ensemble.RoundRecord;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.schedule.Period;
import org.quorumsgd.store.AgentStateFiles;
import org.quorumsgd.store.Checkpoint;
import org.quorumsgd.store.Fence;
import org.quorumsgd.store.UnwrittenException;
import org.quorumsgd.training.experiment.Experiment;
import org.quorumsgd.vector.JoinedVector;
import org.quorumsgd.vector.Vector;
import org.quorumsgd.vector.VectorStore;

/** All agents together, once a round. They keep their states where they live. */
final class RoundExchange implements Exchange {
    private final Ensemble ensemble;
    private final QuorumLoop loop;
    private final Groups groups;
    private final boolean hasWorkers;
    private final boolean isPiecewise;
    private List<Vector> selected = List.of();
    private List<Vector> beingSaved = List.of();

    RoundExchange(Experiment experiment, Problem problem, Ensembles ensembles, Optional<Checkpoint> from) {
        AgentRules agents = experiment.agentRules();
        QuorumRules rules = experiment.quorumRules();
        Period period = experiment.length().period();
        this.groups = rules.groups();
        this.isPiecewise = rules.isPiecewise() && groups.count() == 1;
        this.hasWorkers = problem.movesAgents();
        Problem starting = from.map(checkpoint -> resumed(problem, checkpoint.directory(), checkpoint.steps()))
                .orElseGet(() -> groups.withSharedStarts(problem));
        this.ensemble = ensembles.together(starting, agents, rules.coupled());
        this.loop = Ensembles.driving(
                ensemble,
                () -> from.map(checkpoint ->
                                QuorumLoop.resume(ensemble, agents, rules, period, (LoopState) checkpoint.state()))
                        .orElseGet(() -> new QuorumLoop(ensemble, agents, rules, period)));
        loop.describe(problem.blocks());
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
    public Agents agents() {
        return ensemble;
    }

    @Override
    public VectorStore store() {
        return ensemble.store();
    }

    @Override
    public void expectDetail(List<ParameterBlock> blocks) {
        if (store() != VectorStore.HEAP || isPiecewise) {
            loop.measureInExchange(RoundDetail.sums(blocks));
        }
    }

    @Override
    public RoundDetail detail(RoundRecord record, List<ParameterBlock> blocks) {
        List<List<Vector>> positions =
                groups.split(record.reports().stream().map(ensemble::position).toList());
        loop.measureInExchange(null);
        if (!loop.measured().isEmpty()) {
            return RoundDetail.of(store(), positions.get(0), loop.measured(), blocks);
        }
        List<Vector> centres = JoinedVector.split(record.centre(), groups.count());
        return RoundDetail.within(IntStream.range(0, groups.count())
                .mapToObj(group -> RoundDetail.of(store(), positions.get(group), centres.get(group), blocks))
                .toList());
    }

    @Override
    public void retain(List<Vector> vectors) {
        selected = vectors;
        loop.retain(Stream.concat(selected.stream(), beingSaved.stream()).toList());
    }

    @Override
    public void retainForCheckpoint(List<Vector> vectors) {
        beingSaved = vectors;
        retain(selected);
    }

    @Override
    public void awaitWorkers() {
        if (hasWorkers && store() != VectorStore.HEAP) {
            AgentQuestion<Boolean> ready = (state, objective) -> {
                objective.residence().awaitDevice();
                return true;
            };
            ensemble.ask("the workers", ready);
        }
    }

    @Override
    public List<String> beginSavingAgents(String checkpoint, Fence fence, String replies) {
        return ensemble.ask("copies for a checkpoint", new SaveAgent(checkpoint, fence).inBackground(replies));
    }

    @Override
    public Map<String, String> saveAgents(String checkpoint, Fence fence) throws IOException {
        Map<String, String> vectors = new TreeMap<>();
        for (SaveAgent.Saved saved : ensemble.ask("checkpoint", new SaveAgent(checkpoint, fence))) {
            if (!saved.failure().isEmpty()) {
                throw new UnwrittenException(saved.failure());
            }
            vectors.putAll(saved.hashes());
        }
        return vectors;
    }

    @Override
    public EvaluationSums ownValidation() {
        AgentQuestion<EvaluationSums> own = (state, objective) ->
                objective.evaluate(Split.VALIDATION, new Model(state.position(), state.statistics()));
        return ensemble.ask("evaluation of the agents' own models", own).stream()
                .reduce(EvaluationSums.ZERO, EvaluationSums::plus);
    }

    @Override
    public @Nullable GradientMeasures gradientMeasures() {
        return groups.count() > 1 ? null : GradientMeasures.of(ensemble, loop);
    }

    @Override
    public Optional<CurvatureEstimate> curvature(RandomStreams streams, int steps) {
        return groups.count() > 1
                ? Optional.empty()
                : Optional.of(CurvatureEstimate.of(ensemble, loop, streams, steps));
    }

    @Override
    public void close() {
        ensemble.close();
    }
}
