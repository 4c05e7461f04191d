package org.quorumsgd.python;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.NamedMeans;
import org.quorumsgd.agent.Residence;
import org.quorumsgd.agent.StepSums;
import org.quorumsgd.config.Behaviour;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Vector;

/**
 * An agent's vectors and the state of its optimiser on a worker's device. The result of a round stays there beside the copy that leaves. A
 * round that starts from any other state, for example after a failure, uploads that one.
 */
final class WorkerResidence implements Residence {
    private final Worker worker;
    private final boolean ownOptimiser;
    private final OptimiserTraits traits;
    private final boolean hasNotes;
    private final boolean spares;
    private final AtomicLong numbers = new AtomicLong();
    private final AtomicLong crossedBytes = new AtomicLong();
    private @Nullable Kept kept;
    /** Whether the optimiser has moved on from the kept state, which it does in place. */
    private boolean stepped;

    private record Kept(AgentState host, AgentState here) {}

    /** @param ownOptimiser whether the model's own optimiser takes the steps */
    WorkerResidence(Worker worker, boolean ownOptimiser, Trial.Findings findings, Behaviour behaviour) {
        this.traits = findings.traits();
        this.hasNotes = findings.hasNotes();
        this.spares = !ownOptimiser && behaviour.isAtLeast(Behaviour.V2);
        this.worker = worker;
        this.ownOptimiser = ownOptimiser;
    }

    @Override
    public AgentState arrive(AgentState state) {
        if (kept != null && !stepped && isSame(kept.host, state)) {
            return kept.here;
        }
        AgentState here = new AgentState(
                state.agent(),
                state.step(),
                copyOf(state.position()),
                copyOf(state.velocity()),
                copyOf(state.squares()),
                copyOf(state.statistics()));
        if (ownOptimiser) {
            worker.send("load_optimizer", operand(state.optimiserState()));
        }
        keep(state, here);
        return here;
    }

    @Override
    public AgentState leave(AgentState next) {
        boolean sameVelocity = kept != null && next.velocity() == kept.here.velocity();
        AgentState left = new AgentState(
                next.agent(),
                next.step(),
                onHost(next.position()),
                kept != null && sameVelocity ? kept.host.velocity() : onHost(next.velocity()),
                onHost(next.squares()),
                onHost(next.statistics()),
                HeapVector.zeros(0),
                ownOptimiser
                        ? HeapVector.owning(crossed(worker.ask(float[].class, "save_optimizer")))
                        : HeapVector.zeros(0));
        keep(left, next);
        return left;
    }

    /** As in {@code torch.optim}, a parameter that the loss has not used keeps its values and its memory. */
    @Override
    public void update(Vector gradient, List<Vector> updated, Runnable update) {
        if (!spares) {
            update.run();
            return;
        }
        worker.send(
                "spare",
                operand(gradient),
                updated.stream()
                        .filter(each -> each.length() > 0)
                        .map(this::operand)
                        .toList());
        update.run();
        worker.send("restore_spared");
    }

    @Override
    public void follow(Vector position) {
        if (ownOptimiser && (traits.projects() || !traits.copies().isEmpty())) {
            stepped = true;
            worker.send("follow", operand(position), traits.copies(), traits.projects());
        }
    }

    @Override
    public NamedMeans notes() {
        return hasNotes ? Messages.means(worker.ask(JsonNode.class, "notes")) : NamedMeans.NONE;
    }

    @Override
    public Optional<StepSums> beginSums() {
        return WorkerSums.begin(worker);
    }

    /** Lets the model's own optimiser take one step. */
    void step(WorkerVector position, Vector gradient, double learningRate) {
        stepped = true;
        worker.send("step", position.number(), operand(gradient), learningRate);
    }

    private void keep(AgentState host, AgentState here) {
        if (kept != null) {
            vectors(kept.here).stream()
                    .filter(old -> !vectors(here).contains(old))
                    .forEach(Vector::free);
        }
        kept = new Kept(host, here);
        stepped = false;
    }

    private static boolean isSame(AgentState one, AgentState other) {
        return one.step() == other.step()
                && one.position() == other.position()
                && one.velocity() == other.velocity()
                && one.squares() == other.squares()
                && one.statistics() == other.statistics()
                && one.optimiserState() == other.optimiserState();
    }

    private static List<Vector> vectors(AgentState state) {
        return List.of(state.position(), state.velocity(), state.squares(), state.statistics());
    }

    private static Vector onHost(Vector vector) {
        return HeapVector.owning(vector.hostValues());
    }

    WorkerVector copyOf(Vector vector) {
        return create("copy", operand(vector), vector.length());
    }

    WorkerVector zeros(int length) {
        return create("zeros", length, length);
    }

    private WorkerVector create(String function, Object argument, int length) {
        WorkerVector vector = new WorkerVector(this, worker, numbers.getAndIncrement(), length);
        worker.send(function, vector.number(), argument);
        return vector;
    }

    /** Returns what stands for a vector in a call: its number if it is in this worker, and otherwise its values. */
    Object operand(Vector vector) {
        return vector instanceof WorkerVector here && here.home() == this
                ? (Object) here.number()
                : crossed(vector.hostValues());
    }

    float[] crossed(float[] values) {
        crossedBytes.addAndGet((long) Float.BYTES * values.length);
        return values;
    }

    @Override
    public long crossedBytes() {
        return crossedBytes.getAndSet(0);
    }
}
