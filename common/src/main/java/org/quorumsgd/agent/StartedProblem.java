package org.quorumsgd.agent;

import java.io.IOException;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.util.List;

/** A problem whose agents start where a checkpoint or an earlier fit left them. */
public record StartedProblem(Problem problem, Starts starts) implements Problem {
    /** Is asked where the agent lives. */
    @FunctionalInterface
    public interface Starts extends Serializable {
        AgentState of(int agent) throws IOException;
    }

    @Override
    public int dimension() {
        return problem.dimension();
    }

    @Override
    public List<ParameterBlock> blocks() {
        return problem.blocks();
    }

    @Override
    public AgentState start(int agent) {
        return storedStart(agent).onHeap();
    }

    @Override
    public AgentState storedStart(int agent) {
        try {
            return starts.of(agent);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String device() {
        return problem.device();
    }

    @Override
    public Objective open(int agent) {
        return problem.open(agent);
    }

    @Override
    public boolean movesAgents() {
        return problem.movesAgents();
    }
}
