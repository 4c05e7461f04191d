package org.quorumsgd.rule;

import java.io.Serializable;
import java.util.List;
import java.util.Map;
import org.quorumsgd.quorum.QuorumDynamics;

/** A round whose steps the agents have taken, as a rule sees it on the driver. With several groups, each has its own. */
public interface Round {
    /** A number that is computed from a slice. */
    @FunctionalInterface
    interface Term extends Serializable {
        double of(Slice slice);
    }

    /** Returns the local steps that each agent has taken since the run began. */
    long step();

    /** Returns the share of the planned steps that is left after this round, or 1 unless the rounds are steered. */
    double remaining();

    /** Returns each agent's mean training loss in this round. */
    double[] losses();

    /** Returns the gains that the configuration gives the agents in the next round. */
    double[] gains();

    /** Returns the model's trained tensors, in the order of the parameters. */
    List<Tensor> tensors();

    /** Returns the numbers that the rule keeps from round to round and in checkpoints. It may change them. */
    Map<String, Double> memory();

    /** Records a number as {@code rule_NAME} in {@code metrics.csv}, the Quorum tab and MLflow. */
    void report(String name, double value);

    /** Returns the sum of a term over all slices, such as a squared norm. That takes another pass over the agents' parameters. */
    double sum(Term term);

    /** Returns the update of one of Quorum's filters or outer optimisers, as this round is steered. */
    Update follow(QuorumDynamics dynamics);
}
