package org.quorumsgd.ensemble;

import java.util.List;
import org.quorumsgd.agent.AgentQuestion;
import org.quorumsgd.agent.AgentReport;
import org.quorumsgd.agent.CommonSignal;
import org.quorumsgd.agent.GradientProbe;
import org.quorumsgd.agent.ModelQuestion;
import org.quorumsgd.agent.RoundPlan;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Vector;
import org.quorumsgd.vector.VectorStore;

/** The p agents, wherever they live. Reports and answers come in agent order, whatever the order in which agents end. */
public interface Ensemble extends Agents {
    /** Whole models that may travel in one question: those of many agents, all at once, would fill an executor. */
    int MODELS_IN_A_QUESTION = 8;

    /** Places the agents at their starting points. */
    List<AgentReport> start();

    /** Lets every agent do its share of a round. */
    List<AgentReport> round(RoundPlan plan, CommonSignal signal);

    /** Asks every agent about its state, its data, or both; moves none. */
    <R> List<R> ask(String what, AgentQuestion<R> question);

    @Override
    default <R> List<R> ask(String what, ModelQuestion<R> question) {
        return ask(what, (AgentQuestion<R>) question);
    }

    /** Where the agents' vectors lie between rounds, and those that are made of them. */
    default VectorStore store() {
        return VectorStore.HEAP;
    }

    /** x^i of the agent whose newest report this is, in the {@link #store}. */
    default Vector position(AgentReport report) {
        return report.positionVector();
    }

    /** The same of v^i; of length 0 where velocities are not coupled. */
    default Vector velocity(AgentReport report) {
        return HeapVector.owning(report.velocity());
    }

    /** Asks for gradients, which stay in the {@link #store}. */
    default List<Probed> probe(String what, AgentQuestion<GradientProbe.Answer> question) {
        return ask(what, question).stream()
                .map(answer -> new Probed(HeapVector.owning(answer.combination()), answer.losses()))
                .toList();
    }

    /** A {@link GradientProbe.Answer} whose vector lies in the store. */
    @SuppressWarnings("ArrayRecordComponent") // no one compares answers
    record Probed(Vector combination, double[] losses) {}
}
