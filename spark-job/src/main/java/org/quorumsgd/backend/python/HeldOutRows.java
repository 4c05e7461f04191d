package org.quorumsgd.backend.python;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.stream.IntStream;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.Scores;
import org.quorumsgd.agent.Split;
import org.quorumsgd.config.Keys;
import org.quorumsgd.random.Purpose;
import org.quorumsgd.random.RandomStreams;

/** Evaluates the model that a worker has restored, in the same way during training and after it. */
record HeldOutRows(PythonProblem problem, Worker worker) {
    /** The draws of random layers in an evaluation; those of the probe come before. */
    private static final long EVALUATION_LAYERS = 2;

    /** Returns a mean of agents' buffers with its unit vectors repaired. The arguments are operands of the worker. */
    float[] settled(Object parameters, Object buffers) {
        return worker.ask(
                float[].class, "settled", parameters, buffers, problem.trial().sample(), batchSize());
    }

    /** Evaluates the rows that the worker has mapped under a name, with an agent's random draws. */
    EvaluationSums evaluate(String name, int agent) {
        JsonNode sums = ask(JsonNode.class, "evaluate", name, agent);
        return new EvaluationSums(
                sums.get(0).asDouble(),
                sums.get(1).asLong(),
                sums.get(2).asLong(),
                Scores.of(Messages.means(sums.get(4)), sums.get(3).asDouble()));
    }

    /** Lets the worker map all agents' rows of a split under a name. */
    void mapAll(String name, Split split) {
        worker.map(
                name,
                IntStream.range(0, problem.rows().agents())
                        .mapToObj(agent -> problem.rows().heldOut(agent, split))
                        .toList());
    }

    <T> T ask(Class<T> type, String function, String name, int agent) {
        RandomStreams streams = new RandomStreams(problem.configuration().value(Keys.SEED));
        return worker.ask(type, function, name, batchSize(), streams.key(Purpose.PROBE, agent, EVALUATION_LAYERS));
    }

    private int batchSize() {
        return problem.trial()
                .model()
                .layout()
                .rowForm()
                .groupsFor(problem.configuration().value(Keys.EVALUATION_BATCH_SIZE));
    }
}
