package org.quorumsgd.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.compress.Compression;
import org.quorumsgd.compress.Quantizer;
import org.quorumsgd.optimise.GradientClip;
import org.quorumsgd.optimise.Sgd;
import org.quorumsgd.schedule.ConstantSchedule;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Vector;

final class ErrorFeedbackTest {
    /** D = (4, 3) in each round, of which one number is told: D + e is (4, 3), (4, 6), (8, 3), (4, 6). */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void whatAMessageLeavesOutComesLater(boolean fromQuorum) {
        AgentRules rules = new AgentRules(
                new Sgd(),
                new ConstantSchedule(1),
                GradientClip.NONE,
                WeightDecay.NONE,
                new Compression(Quantizer.FLOAT32, 0.5));
        AgentState state = new AgentState(0, 0, HeapVector.zeros(2), HeapVector.zeros(2), HeapVector.zeros(0));
        Slope slope = new Slope(new ArrayList<>());
        List<Vector> told = new ArrayList<>();

        for (int round = 0; round < 4; round++) {
            RoundPlan plan = new RoundPlan(round, 1, 0, 0, List.of(), fromQuorum, null, 0);
            state = AgentRound.run(state, plan, CommonSignal.of(state.knownPosition()), rules, slope)
                    .state();
            told.add(state.knownPosition());
        }

        assertThat(told)
                .containsExactly(HeapVector.of(4, 0), HeapVector.of(4, 6), HeapVector.of(12, 6), HeapVector.of(12, 12));
        assertThat(slope.askedAt).as("with what is not told yet").endsWith(HeapVector.of(12, 9));
        assertThat(state.position()).isEqualTo(HeapVector.of(16, 12));
    }

    /** Each step moves by (4, 3). The agent sends after three of four steps, and the others have moved the quorum variable to (100, 0). */
    @Test
    void aDelayedAgentAddsItsLaterStepsToTheQuorumVariable() {
        AgentRules rules = new AgentRules(new Sgd(), new ConstantSchedule(1));
        AgentState start = new AgentState(0, 0, HeapVector.zeros(2), HeapVector.zeros(2), HeapVector.zeros(0));
        Slope slope = new Slope(new ArrayList<>());
        RoundPlan delayed = new RoundPlan(0, 4, 0, 0, List.of(), true, null, 1);

        RoundResult first = AgentRound.run(start, delayed, CommonSignal.of(HeapVector.zeros(2)), rules, slope);
        RoundResult last = AgentRound.run(
                first.state(),
                new RoundPlan(1, 1, 0, 0, List.of(), true, null, 0),
                CommonSignal.of(HeapVector.of(100, 0)),
                rules,
                slope);

        assertThat(first.state().step()).isEqualTo(4);
        assertThat(first.state().knownPosition()).isEqualTo(HeapVector.of(12, 9));
        assertThat(first.updateNorm()).isEqualTo(15);
        assertThat(slope.askedAt).endsWith(HeapVector.of(12, 9), HeapVector.of(104, 3));
        assertThat(last.state().knownPosition()).isEqualTo(HeapVector.of(108, 6));
    }

    private record Slope(List<Vector> askedAt) implements Objective {
        @Override
        public double gradient(long step, Vector parameters, Vector statistics, Vector gradient) {
            return probe(parameters, statistics, gradient);
        }

        @Override
        public double probe(Vector parameters, Vector statistics, Vector gradient) {
            askedAt.add(parameters.copy());
            gradient.assign(new float[] {-4, -3});
            return gradient.dot(parameters);
        }

        @Override
        public EvaluationSums evaluate(Split split, Model model) {
            return EvaluationSums.ZERO;
        }

        @Override
        public Vector recalibratedStatistics(Model model) {
            return model.statistics();
        }

        @Override
        public List<ParameterBlock> blocks() {
            return List.of();
        }

        @Override
        public void close() {}
    }
}
