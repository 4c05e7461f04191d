package org.quorumsgd.backend.python;

import java.io.Serializable;
import java.util.List;
import org.apache.spark.api.java.JavaSparkContext;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.run.QuorumHash;
import org.quorumsgd.schedule.ReduceOnPlateau;
import org.quorumsgd.schedule.Schedule;

/**
 * The learning rates of the model's own scheduler, as multiples of its optimiser's. The coupling and the tables of a run need them too.
 *
 * @param epochSteps need not be a whole number; {@code epochs.py} divides the steps in the same way
 * @param factors one for each step of the scheduler; the last one stays
 * @param every the optimiser's steps in one of the scheduler
 * @param momentumGain that of {@link OptimiserTraits} at the highest rate, because a scheduler may set the momentum too
 * @param onPlateau describes a {@code ReduceLROnPlateau}, whose rates are not known beforehand and so are not in the factors
 */
@SuppressWarnings("ArrayRecordComponent") // nobody compares them
public record Scheduler(
        long steps,
        double epochSteps,
        float[] factors,
        double every,
        @Nullable Double momentumGain,
        @Nullable OnPlateau onPlateau)
        implements Schedule {
    private static final double ROUNDING = 1e-9;

    /**
     * The answer of {@code plateau.py}.
     *
     * @param monitor the name of the value that it follows, if it has one
     * @param everyEpochs the time between two of its steps
     */
    public record OnPlateau(ReduceOnPlateau rule, @Nullable String monitor, int everyEpochs) implements Serializable {}

    /** Returns that of a model without a scheduler. */
    public static Scheduler none(long steps, double epochSteps) {
        return new Scheduler(steps, epochSteps, new float[0], 1, null, null);
    }

    public boolean exists() {
        return factors.length > 0;
    }

    /** Returns the beginning of a hash of the factors. */
    String sha256() {
        return QuorumHash.sha256(factors).substring(0, 12);
    }

    /** Lets a worker step the scheduler through a run of so many steps, if the model has one. */
    public static Scheduler of(
            JavaSparkContext context,
            Interpreter interpreter,
            Configuration configuration,
            Trial trial,
            long steps,
            double epochSteps) {
        String interval = trial.findings().schedulerInterval();
        if (interval == null) {
            return none(steps, epochSteps);
        }
        PythonModel model = trial.model();
        double every = interval.equals("epoch") ? epochSteps : 1;
        return Tasks.beforeTraining(
                context,
                interpreter,
                configuration,
                trial.id(),
                (worker, task) -> {
                    model.build(worker);
                    worker.send("plan", steps, epochSteps);
                    float[] factors = worker.ask(float[].class, "schedule");
                    return new Scheduler(
                            steps,
                            epochSteps,
                            factors,
                            every,
                            worker.ask(Double.class, "peak_momentum_gain"),
                            worker.ask(OnPlateau.class, "plateau"));
                },
                List.of());
    }

    @Override
    public double at(long step) {
        return exists() ? factors[(int) Math.min(step / every + ROUNDING, factors.length - 1)] : 1;
    }
}
