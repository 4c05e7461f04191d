package org.quorumsgd.backend.python;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.Leaving;
import org.quorumsgd.agent.NamedMeans;
import org.quorumsgd.agent.Residence;
import org.quorumsgd.agent.StepSums;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.LongRounds;
import org.quorumsgd.platform.disk.FileVector;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.StoredVector;
import org.quorumsgd.vector.Vector;

/**
 * An agent's vectors and the state of its optimiser on a worker's device. The result of a round stays there beside what of it leaves. A
 * round that starts from any other state, for example after a failure, uploads that one.
 *
 * <p>A state leaves as it has arrived: on the heap, or in files. Steps overwrite a state from files, so the worker holds each vector once.
 */
final class WorkerResidence implements Residence {

    private final Worker worker;
    private final boolean ownOptimiser;
    private final OptimiserTraits traits;
    private final boolean hasNotes;

    private final boolean couplesMomentum;
    private final boolean hasMomentum;
    private final AtomicLong numbers = new AtomicLong();
    private final AtomicLong crossedBytes = new AtomicLong();
    private final boolean isTimed;

    private @Nullable Kept kept;
    private @Nullable WorkerSums sums;

    private boolean inFiles;

    /** What has left in files, until a state arrives that does not refer to it. */
    private final Queue<FileVector> files = new ConcurrentLinkedQueue<>();
    /** Whether the kept state or its optimiser has been changed in place. */
    private boolean stepped;

    private record Kept(AgentState host, AgentState here, Leaving left) {}

    /** @param ownOptimiser whether the model's own optimiser takes the steps */
    WorkerResidence(Worker worker, boolean ownOptimiser, Trial.Findings findings, Configuration configuration) {
        this.couplesMomentum = ownOptimiser && configuration.pullsAllTheWay();
        this.hasMomentum = !configuration.rule().takesMomentum();
        this.traits = findings.traits();
        this.hasNotes = findings.hasNotes() || findings.deviceMemory() != null; // A GPU may refuse an operator.
        this.isTimed = findings.layout().dimension() >= LongRounds.LARGE;

        this.worker = worker;
        this.ownOptimiser = ownOptimiser;
    }

    @Override
    public AgentState arrive(AgentState state) {
        mark("begin_move");
        closeFilesExcept(List.of(state.position(), state.estimate()));
        if (kept != null && !stepped && isSame(kept.host, state)) {
            AgentState known = kept.here;
            if (kept.host.statistics() != state.statistics()) { // after delayed steps
                known.statistics().assign(state.statistics());
                kept = new Kept(state, known, kept.left);
            }
            return known;
        }
        inFiles = state.position() instanceof StoredVector;
        AgentState here = new AgentState(
                state.agent(),
                state.step(),
                upload(state, AgentState::position),
                upload(state, AgentState::velocity),
                upload(state, AgentState::squares),
                copyOf(state.statistics()));
        if (ownOptimiser) {
            worker.send("load_optimizer", operand(state.optimiserState()));
        }
        keep(state, here, Leaving.ALL);
        return here;
    }

    private Vector upload(AgentState state, Function<AgentState, Vector> part) {
        Vector values = part.apply(state);
        return kept != null && part.apply(kept.here).length() == values.length()
                ? overwritten(part.apply(kept.here), values)
                : copyOf(values);
    }

    @Override
    public AgentState leave(AgentState next) {
        return leave(next, Leaving.ALL);
    }

    @Override
    public AgentState leave(AgentState next, Leaving what) {
        Function<WorkerValues, Vector> rest = values -> what == Leaving.ALL ? values.downloaded() : values;
        AgentState left = new AgentState(
                next.agent(),
                next.step(),
                what == Leaving.NOTHING ? staying(next.position()) : readable(next.position()),
                !inFiles
                                && kept != null
                                && kept.left == Leaving.ALL
                                && what == Leaving.ALL
                                && next.velocity() == kept.here.velocity()
                        ? kept.host.velocity()
                        : rest.apply(staying(next.velocity())),
                rest.apply(staying(next.squares())),
                onHost(next.statistics()),
                HeapVector.zeros(0),
                ownOptimiser ? rest.apply(new WorkerValues(null, this::optimiserState)) : HeapVector.zeros(0));
        keep(left, next, what);
        mark(what == Leaving.NOTHING ? "end_delayed_steps" : "end_move");
        return left;
    }

    private WorkerValues staying(Vector vector) {
        return new WorkerValues((WorkerVector) vector, () -> readable(vector));
    }

    @Override
    public Vector readable(Vector vector) {
        return inFiles && vector.length() > 0 ? written(vector.length(), "write", operand(vector)) : onHost(vector);
    }

    private Vector optimiserState() {
        return inFiles
                ? written(worker.ask(Integer.class, "optimizer_length"), "write_optimizer")
                : crossed(HeapVector.owning(worker.ask(float[].class, "save_optimizer")));
    }

    private Vector written(int length, String function, Object... arguments) {
        FileVector file = worker.fill(length, function, arguments);
        files.add(file);
        return crossed(file);
    }

    void closeFilesExcept(List<Vector> needed) {
        for (FileVector file : files) {
            if (!needed.contains(file) && files.remove(file)) {
                file.close();
            }
        }
    }

    @Override
    public Vector writable(Vector arrived) {
        stepped |= inFiles;
        return inFiles ? arrived : arrived.copy();
    }

    @Override
    public Vector overwritten(Vector arrived, Vector values) {
        if (!inFiles) {
            return copyOf(values);
        }
        writable(arrived).assign(values);
        return arrived;
    }

    @Override
    public Vector copyLike(Vector kind, Vector values) {
        return copyOf(values);
    }

    @Override
    public boolean sumsInDoublePrecision() {
        return true;
    }

    @Override
    public void beginSteps() {
        mark("end_move");
    }

    @Override
    public void endSteps() {
        mark("begin_move");
    }

    /** Tells the worker's clock. */
    private void mark(String function) {
        if (isTimed) {
            worker.begin(function);
        }
    }

    @Override
    public boolean isPlainlyFinite(Vector vector) {
        return worker.ask(Boolean.class, "has_finite_sum", operand(vector));
    }

    @Override
    public void awaitDevice() {
        worker.ask(String.class, "device_type");
    }

    @Override
    public double movingSeconds() {
        return isTimed ? worker.ask(Double.class, "end_round") : 0;
    }

    /** As in {@code torch.optim}, a parameter that the loss has not used keeps its values and its memory. */
    @Override
    public void update(Vector gradient, List<Vector> updated, Runnable update) {
        if (ownOptimiser) {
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
        if (couplesMomentum) {
            stepped = true;
            worker.send("couple_momentum", operand(position));
        }
    }

    @Override
    public NamedMeans notes() {
        return hasNotes ? Messages.means(worker.ask(JsonNode.class, "notes")) : NamedMeans.NONE;
    }

    @Override
    public Optional<StepSums> beginSums() {
        sums = new WorkerSums(worker);
        return Optional.of(sums);
    }

    boolean isSumming() {
        return sums != null && sums.isOpen();
    }

    /** Lets the model's own optimiser take one step. */
    void step(WorkerVector position, Vector gradient, double learningRate) {
        stepped = true;
        worker.send("step", position.number(), operand(gradient), learningRate, hasMomentum);
    }

    private void keep(AgentState host, AgentState here, Leaving left) {
        if (kept != null) {
            vectors(kept.here).stream()
                    .filter(old -> !vectors(here).contains(old))
                    .forEach(Vector::free);
        }
        kept = new Kept(host, here, left);
        stepped = false;
    }

    private static boolean isSame(AgentState one, AgentState other) {
        return one.step() == other.step()
                && one.position() == other.position()
                && one.velocity() == other.velocity()
                && one.squares() == other.squares()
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
        Vector known = vector instanceof WorkerValues values ? values.vector() : vector;
        return known instanceof WorkerVector here && here.home() == this ? (Object) here.number() : crossed(vector);
    }

    Vector crossed(Vector values) {
        crossedBytes.addAndGet((long) Float.BYTES * values.length());
        return values;
    }

    @Override
    public long crossedBytes() {
        return crossedBytes.getAndSet(0);
    }
}
