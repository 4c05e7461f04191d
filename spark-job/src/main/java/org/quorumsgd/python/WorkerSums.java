package org.quorumsgd.python;

import java.util.Optional;
import org.quorumsgd.agent.StepSums;
import org.quorumsgd.optimise.GradientClip;
import org.quorumsgd.vector.Vector;

/** The sums of one round on a worker's device. */
final class WorkerSums implements StepSums {
    private final Worker worker;
    private boolean isRead;

    private WorkerSums(Worker worker) {
        this.worker = worker;
    }

    /** Returns nothing if the worker wants each step checked at once, as on a CPU. */
    static Optional<StepSums> begin(Worker worker) {
        return worker.ask(Boolean.class, "begin_sums") ? Optional.of(new WorkerSums(worker)) : Optional.empty();
    }

    @Override
    public void addAndClip(Vector gradient, GradientClip clip) {
        worker.send("add_and_clip", ((WorkerVector) gradient).number(), clip.norm());
    }

    @Override
    public Totals read() {
        isRead = true;
        double[] sums = worker.ask(double[].class, "end_sums");
        return new Totals(sums[0], sums[1]);
    }

    @Override
    public void close() {
        if (!isRead) {
            worker.send("end_sums");
        }
    }
}
