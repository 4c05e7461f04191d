package org.quorumsgd.agent;

/** What of an agent's state goes to host memory after its steps. The rest stays in its {@link Residence}, and is read from there on demand. */
public enum Leaving {
    ALL,
    POSITION,
    NOTHING
}
