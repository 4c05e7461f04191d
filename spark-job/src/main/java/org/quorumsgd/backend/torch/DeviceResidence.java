package org.quorumsgd.backend.torch;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.bytedeco.javacpp.PointerScope;
import org.bytedeco.pytorch.Scalar;
import org.bytedeco.pytorch.Tensor;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.agent.Residence;
import org.quorumsgd.agent.StepSums;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Vector;

/**
 * An agent's vectors in the memory of a device. What a round has made of the agent stays there beside the copy that leaves; a round that
 * begins with any other state, after a failure or on another executor, brings that one.
 */
final class DeviceResidence implements Residence, AutoCloseable {
    private final DeviceMemory memory;

    private @Nullable AgentState host;
    private @Nullable AgentState here;

    DeviceResidence(DeviceMemory memory) {

        this.memory = memory;
    }

    @Override
    public AgentState arrive(AgentState state) {
        AgentState known = here;
        if (known != null && host != null && isSame(host, state)) {
            return known;
        }
        AgentState arrived = new AgentState(
                state.agent(),
                state.step(),
                memory.vector(state.position()),
                memory.vector(state.velocity()),
                memory.vector(state.squares()),
                memory.vector(state.statistics()));
        keep(state, arrived);
        return arrived;
    }

    @Override
    public AgentState leave(AgentState next) {
        AgentState left = new AgentState(
                next.agent(),
                next.step(),
                onHost(next.position()),
                onHost(next.velocity()),
                onHost(next.squares()),
                onHost(next.statistics()));
        keep(left, next);
        return left;
    }

    private Vector onHost(Vector vector) {
        AgentState before = host;
        AgentState arrived = here;
        if (before != null && arrived != null && vector == arrived.velocity()) {
            return before.velocity(); // no step has moved it
        }
        return HeapVector.owning(vector.hostValues());
    }

    private void keep(AgentState newHost, AgentState newHere) {
        AgentState before = here;
        host = newHost;
        here = newHere;
        if (before != null) {
            List<Vector> kept = vectors(newHere);
            for (Vector vector : vectors(before)) {
                if (kept.stream().noneMatch(other -> other == vector)) {
                    vector.free();
                }
            }
        }
    }

    /** But for its estimate, which never comes here. */
    private static boolean isSame(AgentState one, AgentState other) {
        return one.step() == other.step()
                && one.position() == other.position()
                && one.velocity() == other.velocity()
                && one.squares() == other.squares()
                && one.statistics() == other.statistics();
    }

    private static List<Vector> vectors(AgentState state) {
        return List.of(state.position(), state.velocity(), state.squares(), state.statistics());
    }

    @Override
    public Optional<StepSums> beginSums() {
        return memory.device().isCpu() ? Optional.empty() : Optional.of(new DeviceSums(memory));
    }

    /** Updates everything, and then restores the rows without a gradient. The host would have to wait to learn which they are. */
    @Override
    public void updateSparsely(Vector gradient, List<ParameterBlock> blocks, List<Vector> updated, Runnable update) {
        try (PointerScope passing = new PointerScope()) {
            List<Runnable> restorations = new ArrayList<>();
            long begin = 0;
            for (ParameterBlock block : blocks) {
                if (block.sparseRow() > 0) {
                    Tensor used = rows(gradient, begin, block).ne(new Scalar(0)).any(1, true);
                    for (Vector vector : updated) {
                        Tensor rows = rows(vector, begin, block);
                        Tensor before = rows.clone();
                        restorations.add(() -> rows.copy_(rows.where(used, before)));
                    }
                }
                begin += block.length();
            }
            update.run();
            restorations.forEach(Runnable::run);
        }
    }

    private Tensor rows(Vector vector, long begin, ParameterBlock block) {
        return memory.tensor(vector).narrow(0, begin, block.length()).view(-1, block.sparseRow());
    }

    @Override
    public long crossedBytes() {
        return memory.crossings().take();
    }

    @Override
    public void close() {
        if (here != null) {
            vectors(here).forEach(Vector::free);
        }
        here = null;
        host = null;
    }
}
