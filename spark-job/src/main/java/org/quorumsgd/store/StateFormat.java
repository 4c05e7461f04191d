package org.quorumsgd.store;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.quorumsgd.asynchronous.AsynchronousState;
import org.quorumsgd.decentralized.DecentralizedState;
import org.quorumsgd.ensemble.LoopState;
import org.quorumsgd.ensemble.Reporting;
import org.quorumsgd.ensemble.TrainingState;
import org.quorumsgd.run.AsynchronousNumbers;
import org.quorumsgd.run.CheckpointState;
import org.quorumsgd.run.DecentralizedNumbers;
import org.quorumsgd.vector.Vector;

/** A loop's state as a checkpoint has it: of agents that go round together, or each in its own time, or without a server. */
final class StateFormat {
    private StateFormat() {}

    /** The driver's vectors, by the names of their files. */
    static Map<String, Vector> vectors(TrainingState state) {
        if (state instanceof AsynchronousState asynchronous) {
            return AsynchronousStateFormat.vectors(asynchronous);
        }
        return state instanceof DecentralizedState decentralized
                ? DecentralizedStateFormat.vectors(decentralized)
                : LoopStateFormat.vectors((LoopState) state);
    }

    /** @param vectors all of them, those that the agents wrote included, with their hashes */
    static CheckpointState write(
            TrainingState state, long steps, Instant runStart, Map<String, String> vectors, Map<String, String> rows) {
        if (state instanceof LoopState loop) {
            return LoopStateFormat.write(loop, steps, runStart, vectors, rows);
        }
        AsynchronousNumbers withServer = null;
        DecentralizedNumbers without = null;
        Reporting.Average average;
        int agents;
        if (state instanceof AsynchronousState asynchronous) {
            withServer = AsynchronousStateFormat.numbers(asynchronous);
            average = asynchronous.average();
            agents = asynchronous.agents().size();
        } else {
            DecentralizedState decentralized = (DecentralizedState) state;
            without = DecentralizedStateFormat.numbers(decentralized);
            average = decentralized.average();
            agents = decentralized.agents().size();
        }
        return new CheckpointState(
                state.rounds(),
                steps,
                agents,
                average.count(),
                List.of(),
                0,
                List.of(),
                runStart,
                vectors,
                rows,
                withServer,
                without,
                CheckpointState.VERSION,
                null,
                null,
                null,
                null);
    }

    /** Whether the driver needs a vector to go on; the others agents read themselves. */
    static boolean isOfDriver(CheckpointState state, String name) {
        return state.asynchronous() != null || state.decentralized() != null || LoopStateFormat.isOfDriver(name);
    }

    /** @param vectors those of the driver, by the names of their files */
    static TrainingState read(CheckpointState state, Function<String, Vector> vectors) {
        AsynchronousNumbers asynchronous = state.asynchronous();
        DecentralizedNumbers decentralized = state.decentralized();
        if (asynchronous != null) {
            return AsynchronousStateFormat.read(state, asynchronous, vectors);
        }
        return decentralized != null
                ? DecentralizedStateFormat.read(state, decentralized, vectors)
                : LoopStateFormat.read(state, vectors);
    }
}
