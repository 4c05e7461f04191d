package org.quorumsgd.python;

import org.apache.spark.api.java.JavaSparkContext;
import org.quorumsgd.schedule.Schedule;

/**
 * The learning rates of the model's own scheduler, as multiples of its optimiser's. The coupling and the tables of a run need them too.
 *
 * @param epochSteps need not be a whole number; {@code epochs.py} divides the steps in the same way
 * @param factors one for each step of the scheduler; the last one stays
 * @param every the optimiser's steps in one of the scheduler
 */
@SuppressWarnings("ArrayRecordComponent") // nobody compares them
public record Scheduler(long steps, double epochSteps, float[] factors, double every) implements Schedule {
    private static final double ROUNDING = 1e-9;

    /** Returns that of a model without a scheduler. */
    public static Scheduler none(long steps, double epochSteps) {
        return new Scheduler(steps, epochSteps, new float[0], 1);
    }

    public boolean exists() {
        return factors.length > 0;
    }

    /** Lets a worker step the scheduler through a run of so many steps, if the model has one. */
    public static Scheduler of(
            JavaSparkContext context, Interpreter interpreter, Trial trial, long steps, double epochSteps) {
        String interval = trial.findings().schedulerInterval();
        if (interval == null) {
            return none(steps, epochSteps);
        }
        PythonModel model = trial.model();
        float[] factors = Tasks.beforeTraining(
                context,
                interpreter,
                trial.id(),
                (worker, task) -> {
                    model.build(worker);
                    worker.send("plan", steps, epochSteps);
                    return worker.ask(float[].class, "schedule");
                },
                0,
                (worker, task) -> true);
        return new Scheduler(steps, epochSteps, factors, interval.equals("epoch") ? epochSteps : 1);
    }

    @Override
    public double at(long step) {
        return exists() ? factors[(int) Math.min(step / every + ROUNDING, factors.length - 1)] : 1;
    }
}
