package org.quorumsgd.model.learning;

import java.io.Serializable;
import java.util.List;
import org.apache.commons.rng.UniformRandomProvider;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.features.InputBatch;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.model.task.Task;
import org.quorumsgd.random.RandomStreams;

/** The examples of all agents: small enough to travel, read where an agent lives. */
public interface DealtExamples extends Serializable {
    /** Returns what an example consists of. */
    List<Input> inputs();

    /** Of all that is drawn while agents train. */
    RandomStreams streams();

    /** Returns what a network that is trained by this loss predicts for the examples. */
    Task task(NetworkLoss loss);

    /** Whether examples have weights of their own. */
    default boolean weighted() {
        return false;
    }

    /** Changes the inputs of a training minibatch in place, in ways that keep its targets. */
    default void augment(int agent, InputBatch inputs, UniformRandomProvider random) {}

    /**
     * Reads one agent's examples.
     *
     * @param probeSize examples of the probe batch over all agents, at least 1
     */
    AgentExamples read(int agent, int probeSize);
}
