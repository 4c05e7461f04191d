package org.quorumsgd.model.learning;

import java.io.Serializable;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.task.NetworkLoss;

/** A library that computes any {@link Architecture}, with the settings of one run. */
public interface NetworkBackend extends Serializable {
    /** Returns the name of the device on which this process computes. */
    String device();

    /** Makes the backend ready in this process and returns a line that says what computes there. */
    String enable();

    /** Returns the network in the memory of this process. Its outputs are probabilities if the loss is cross-entropy. */
    NetworkComputation open(Architecture architecture, NetworkLoss loss);
}
