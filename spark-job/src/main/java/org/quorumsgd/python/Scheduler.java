package org.quorumsgd.python;

import org.apache.spark.api.java.JavaSparkContext;
import org.quorumsgd.schedule.Schedule;

/**
 * The learning rates of the model's own scheduler, as multiples of its optimiser's. The coupling and the tables of a run need them too.
 *
 * @param factors one for each step of the scheduler; the last one stays
 * @param every the optimiser's steps in one of the scheduler
 */
@SuppressWarnings("ArrayRecordComponent") // nobody compares them
public record Scheduler(long steps, long epochSteps, float[] factors, long every) implements Schedule {
    /** That of a model without a scheduler. */
    public static final Scheduler NONE = new Scheduler(1, 1, new float[] {1}, 1);

    /** Lets a worker step the scheduler through a run of so many steps, if the model has one. */
    public static Scheduler of(
            JavaSparkContext context, Interpreter interpreter, Trial trial, long steps, long epochSteps) {
        String interval = trial.findings().schedulerInterval();
        if (interval == null) {
            return NONE;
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
        return factors[(int) Math.min(step / every, factors.length - 1)];
    }
}
