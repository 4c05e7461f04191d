package org.quorumsgd.backend.python;

import java.util.OptionalInt;
import org.quorumsgd.agent.StepSums;
import org.quorumsgd.optimise.GradientClip;
import org.quorumsgd.vector.Vector;

/** The sums of one round in a worker ({@code sums.py}). While they are open, no call awaits an answer, so the worker has its steps ahead. */
final class WorkerSums implements StepSums {
    private final Worker worker;
    private boolean isOpen = true;
    private double returnedLoss;
    private OptionalInt stepsBeforeDivergence = OptionalInt.empty();

    record Answer(double loss, double gradientNorm, int finiteSteps, boolean hasDiverged) {}

    WorkerSums(Worker worker) {
        this.worker = worker;
        worker.send("begin_sums");
    }

    boolean isOpen() {
        return isOpen;
    }

    /** The worker adds it, because the order of a sum decides its rounding. */
    @Override
    public double addReturnedLoss(double loss) {
        returnedLoss = loss;
        return 0;
    }

    @Override
    public void addAndClip(Vector gradient, GradientClip clip) {
        worker.send("add_and_clip", returnedLoss, ((WorkerVector) gradient).number(), clip.norm());
    }

    @Override
    public Totals read() {
        isOpen = false;
        Answer answer = worker.ask(Answer.class, "end_sums");
        stepsBeforeDivergence = answer.hasDiverged ? OptionalInt.of(answer.finiteSteps) : OptionalInt.empty();
        return new Totals(answer.loss, answer.gradientNorm);
    }

    @Override
    public OptionalInt stepsBeforeDivergence() {
        return stepsBeforeDivergence;
    }

    @Override
    public void close() {
        if (isOpen) {
            isOpen = false;
            worker.send("end_sums");
        }
    }
}
