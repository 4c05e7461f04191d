package org.quorumsgd.backend.python;

import java.util.List;
import java.util.stream.IntStream;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.config.Assignment;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.OptimiserName;
import org.quorumsgd.data.arrow.ArrowPartitions;
import org.quorumsgd.engine.sharding.DriverVector;
import org.quorumsgd.vector.StoredVector;
import org.quorumsgd.vector.Vector;
import org.quorumsgd.vector.ZeroVector;

/**
 * A PyTorch model that is trained on Arrow rows, by one Python worker for each agent.
 *
 * @param hasScaledRates see {@link org.quorumsgd.config.Quirk#SCALED_RATES}
 */
public record PythonProblem(
        Configuration configuration,
        Interpreter interpreter,
        Trial trial,
        Scheduler scheduler,
        ArrowPartitions rows,
        boolean hasScaledRates)
        implements Problem {

    /** @throws InvalidInputException if an agent would have no training row */
    public PythonProblem checked() {
        if (IntStream.range(0, rows.agents())
                .anyMatch(agent ->
                        partitionsOf(agent).mapToLong(rows::trainingRows).sum() == 0)) {
            long all = IntStream.range(0, rows.agents())
                    .mapToLong(rows::trainingRows)
                    .sum();
            throw InvalidInputException.of("Invalid " + Keys.AGENTS.name() + ": " + rows.agents()
                    + " (expected fewer for " + all
                    + (trial.model().layout().rowForm().group() == null ? " training rows" : " groups of training rows")
                    + ": one agent has none)");
        }
        return this;
    }

    /** Returns the partitions from which an agent draws its minibatches. */
    IntStream partitionsOf(int agent) {
        return configuration.value(Keys.DATA_ASSIGNMENT) == Assignment.REPLICATE
                ? IntStream.range(0, rows.agents())
                : IntStream.of(agent);
    }

    /** Returns whether the delivered buffers are a mean whose unit vectors need to be repaired. */
    boolean settles() {
        return rows.agents() > 1 && trial.model().layout().hasDirections();
    }

    @Override
    public boolean movesAgents() {
        return true;
    }

    boolean usesOwnOptimiser() {
        return configuration.value(Keys.OPTIMISER_NAME) == OptimiserName.PYTHON;
    }

    @Override
    public int dimension() {
        return trial.model().layout().dimension();
    }

    @Override
    public List<ParameterBlock> blocks() {
        return trial.model().layout().blocks();
    }

    @Override
    public AgentState start(int agent) {
        return storedStart(agent).onHeap();
    }

    @Override
    public AgentState storedStart(int agent) {
        Model start = trial.starts().get(agent % trial.starts().size());
        Long digest = trial.builtDigest();
        Vector position =
                digest != null && start.parameters() instanceof StoredVector stored && !(stored instanceof DriverVector)
                        ? new BuiltValues(trial, digest, stored)
                        : start.parameters();
        return new AgentState(
                agent, 0, position, new ZeroVector(usesOwnOptimiser() ? 0 : dimension()), start.statistics());
    }

    @Override
    public boolean hasOneStoredPosition() {
        return trial.starts().size() == 1 && trial.starts().get(0).parameters() instanceof StoredVector;
    }

    @Override
    public String device() {
        return trial.findings().device();
    }

    @Override
    public Objective open(int agent) {
        return Worker.start(interpreter, trial.id(), configuration, worker -> new PythonObjective(this, agent, worker));
    }
}
