package org.quorumsgd.agent;

import java.io.Serializable;

/**
 * Where an agent lives.
 *
 * @param host its name or address
 * @param executor as Spark numbers it; empty where there is none
 * @param device what its arithmetic runs on, as {@link Problem#device()} says
 * @param kernels what decides which native kernels its processor runs, such as the instruction set; empty if that is not known
 */
public record Place(String host, String executor, String device, String kernels) implements Serializable {
    /** Makes a place whose kernels are not known. */
    public Place(String host, String executor, String device) {
        this(host, executor, device, "");
    }
}
