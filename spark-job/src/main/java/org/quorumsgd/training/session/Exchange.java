package org.quorumsgd.training.session;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.asynchronous.Committed;
import org.quorumsgd.asynchronous.RecordedOrder;
import org.quorumsgd.ensemble.Agents;
import org.quorumsgd.ensemble.CurvatureEstimate;
import org.quorumsgd.ensemble.GradientMeasures;
import org.quorumsgd.ensemble.RoundRecord;
import org.quorumsgd.ensemble.TrainingLoop;
import org.quorumsgd.measure.ImplicitMomentum;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.store.Checkpoint;
import org.quorumsgd.store.Fence;
import org.quorumsgd.training.experiment.Experiment;
import org.quorumsgd.vector.Vector;
import org.quorumsgd.vector.VectorStore;

/** A way in which the agents of a run exchange: their ensemble, the loop over them, and what this way alone can tell or has to keep. */
public interface Exchange extends AutoCloseable {
    /**
     * Places the agents; they begin, or go on where a checkpoint left them.
     *
     * @param order of commits that are repeated, if any are
     */
    static Exchange begin(
            Experiment experiment,
            Problem problem,
            Ensembles ensembles,
            Optional<Checkpoint> from,
            Optional<RecordedOrder> order) {
        if (experiment.isDecentralized()) {
            return new PeerExchange(experiment, problem, ensembles, from);
        }
        return experiment.isAsynchronous()
                ? new ClockExchange(experiment, problem, ensembles, from, order)
                : new RoundExchange(experiment, problem, ensembles, from);
    }

    TrainingLoop loop();

    /** Returns the agents, which can be asked about any model. */
    Agents agents();

    /** Keeps these vectors of the {@link #store} until the next call, although the loop no longer needs them. */
    default void retain(List<Vector> vectors) {}

    /** Where the loop's vectors lie. */
    default VectorStore store() {
        return VectorStore.HEAP;
    }

    /** Says that the {@link #detail} of the next round will be asked for. */
    default void expectDetail(List<ParameterBlock> blocks) {}

    /** Waits until Python workers have built their models and taken their delayed steps. */
    default void awaitWorkers() {}

    /** Of the last round. */
    default RoundDetail detail(RoundRecord record, List<ParameterBlock> blocks) {
        return RoundDetail.of(record, blocks);
    }

    /** Lets agents that keep their states write them into a checkpoint; answers with the files and their hashes. */
    default Map<String, String> saveAgents(String checkpoint, Fence fence) throws IOException {
        return Map.of();
    }

    /**
     * Lets the agents of a sharded run copy their states, and write them while they go on. Returns their executors.
     *
     * @param replies the {@link org.quorumsgd.engine.Replies} of {@link SaveAgent#inBackground}
     */
    default List<String> beginSavingAgents(String checkpoint, Fence fence, String replies) {
        throw new UnsupportedOperationException("Asynchronous agents keep no state");
    }

    /** Does what {@link #retain} does, for a checkpoint that is being written. */
    default void retainForCheckpoint(List<Vector> vectors) {}

    /** Evaluates each agent's own model on its shard of the validation split. The sums are zero for asynchronous agents. */
    default EvaluationSums ownValidation() {
        return EvaluationSums.ZERO;
    }

    /** What the probe batch tells where the agents stand; null for agents that stand at no common step, and for several groups. */
    default @Nullable GradientMeasures gradientMeasures() {
        return null;
    }

    /** The same of the curvature where they start. */
    default Optional<CurvatureEstimate> curvature(RandomStreams streams, int steps) {
        return Optional.empty();
    }

    /** The commits of the last round to a server, in their order. */
    default List<Committed> commits() {
        return List.of();
    }

    /** What asynchrony did to the path of a server's centre, where that can be told. */
    default Optional<ImplicitMomentum.Estimate> implicitMomentum() {
        return Optional.empty();
    }

    @Override
    void close();
}
