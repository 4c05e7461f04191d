package org.quorumsgd.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.apache.spark.api.java.JavaSparkContext;
import org.junit.jupiter.api.Test;
import org.quorumsgd.agent.AgentRound;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.CommonSignal;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.agent.RoundPlan;
import org.quorumsgd.agent.RoundResult;
import org.quorumsgd.ensemble.Ensemble;
import org.quorumsgd.ensemble.LocalEnsemble;
import org.quorumsgd.vector.Vector;
import org.quorumsgd.vector.VersionedVector;

/** Velocity and squares are updated in place only where nobody can notice. */
final class SparseStateTest {
    private static final Problem PROBLEM = UsedRows.problem(2000);
    private static final RoundPlan PLAN = new RoundPlan(0, 5, 0, 0, List.of(), true, null, 0);
    private static final CommonSignal SIGNAL = CommonSignal.of(PROBLEM.start(1).position());

    @Test
    void aRoundCanBeRepeatedAlthoughItWritesInPlace() {
        try (Objective objective = PROBLEM.open(0)) {
            AgentState state = AgentRound.run(PROBLEM.start(0), PLAN, SIGNAL, UsedRows.ADAM, objective)
                    .state();
            state = AgentRound.run(state, PLAN, SIGNAL, UsedRows.ADAM, objective)
                    .state();
            assertThat(state.squares()).isInstanceOf(VersionedVector.class);

            RoundResult inPlace = AgentRound.run(state, PLAN, SIGNAL, UsedRows.ADAM, objective);

            assertThat(AgentRound.run(state, PLAN, SIGNAL, UsedRows.ADAM, objective))
                    .isEqualTo(inPlace);
        }
    }

    @Test
    void aPackedStateThatAQueryHasSeenNeverChanges() {
        try (JavaSparkContext context = LocalSpark.context("local[2]");
                Ensemble oracle = new LocalEnsemble(PROBLEM, 2, UsedRows.ADAM, UsedRows.DILOCO.coupled());
                Ensemble packed = new PackedEnsemble(
                        context.sc().listenerBus()::post,
                        new JobLabels("sparse", "test", 9),
                        PROBLEM,
                        2,
                        UsedRows.ADAM,
                        UsedRows.DILOCO.coupled(),
                        NextGradient.WHEN_ASKED,
                        DeadlineRule.WAIT)) {
            assertThat(everyThirdState(packed)).isEqualTo(everyThirdState(oracle));
        }
    }

    private static List<AgentState> everyThirdState(Ensemble ensemble) {
        List<AgentState> seen = new ArrayList<>();
        List<Vector> whenSeen = new ArrayList<>();
        ensemble.start();
        for (int round = 1; round <= 9; round++) {
            ensemble.round(PLAN, SIGNAL);
            if (round % 3 == 0) {
                seen.addAll(ensemble.ask("state", (state, objective) -> state));
                whenSeen.addAll(ensemble.ask(
                        "squares", (state, objective) -> state.squares().copy()));
            }
        }
        assertThat(seen).map(state -> state.squares().copy()).isEqualTo(whenSeen);
        return seen;
    }
}
