package org.quorumsgd.ensemble;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.schedule.Plateau;
import org.quorumsgd.schedule.ReduceOnPlateau;

/**
 * What distinguishes the agents' learning rates: eta^i = m^i (plateau factor of agent i) eta.
 *
 * @param multipliers m^i, in agent order; empty: 1 for all
 * @param plateau divides the rate of an agent that stalls; null: none does
 * @param scheduler takes its place, and reduces all rates alike when the reported model stalls; null: none does
 */
public record AgentLearningRates(
        List<Double> multipliers,
        @Nullable Plateau plateau,
        @Nullable ReduceOnPlateau scheduler) {
    public static final AgentLearningRates SAME = new AgentLearningRates(List.of(), null, null);

    public AgentLearningRates {
        multipliers = List.copyOf(multipliers);
    }

    /** What each agent's learning rate is multiplied by; empty when all are the same. */
    List<Double> factors(List<Plateau.State> states, double ofAll) {
        if (plateau == null && scheduler == null && ofAll == 1) {
            return multipliers;
        }
        List<Double> factors = new ArrayList<>();
        for (int i = 0; i < states.size(); i++) {
            factors.add(ofAll
                    * (plateau == null ? 1 : plateau.factor(states.get(i)))
                    * (scheduler == null ? 1 : scheduler.multiple(states.get(i)))
                    * (multipliers.isEmpty() ? 1 : multipliers.get(i)));
        }
        return factors;
    }

    /** Returns the agents' states after each has been evaluated, if they have. */
    List<Plateau.State> after(List<Plateau.State> states, List<EvaluationSums> validation) {
        if (plateau == null || validation.isEmpty()) {
            return states;
        }
        List<Plateau.State> next = new ArrayList<>();
        for (int i = 0; i < validation.size(); i++) {
            next.add(plateau.next(states.get(i), validation.get(i).meanLoss()));
        }
        return next;
    }

    /** Returns their states after the scheduler has got a value of the reported model. */
    List<Plateau.State> scheduled(List<Plateau.State> states, double value) {
        return Collections.nCopies(
                states.size(), Objects.requireNonNull(scheduler, "scheduler").next(states.get(0), value));
    }
}
