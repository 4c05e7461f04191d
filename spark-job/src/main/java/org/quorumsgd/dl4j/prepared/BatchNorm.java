package org.quorumsgd.dl4j.prepared;

import org.nd4j.linalg.api.ops.impl.reduce.floating.Mean;
import org.nd4j.linalg.api.ops.impl.summarystats.Variance;
import org.nd4j.linalg.factory.Nd4j;

/**
 * gamma (x - mean) / sqrt(variance + epsilon) + beta for each channel of maps (Ioffe &amp; Szegedy 2015). A gradient moves each running statistic s
 * to s - (1 - decay) (s - that of the batch).
 */
record BatchNorm(double epsilon, double decay) implements Stage {
    @Override
    public Variable record(Tape tape, Variable x) {
        int channels = x.value().size(1);
        Variable gamma = tape.parameters(channels);
        Variable beta = tape.parameters(channels);
        Tensor runningMean = tape.statistics(channels);
        Tensor runningVariance = tape.statistics(channels);
        Variable mean = tape.activations(channels);
        Variable variance = tape.activations(channels);
        Variable y = tape.activations(x.value().array().shape());

        Mean takeMean = new Mean(x.value().array(), mean.value().array(), false, new int[] {0, 2, 3});
        Variance takeVariance = new Variance(x.value().array(), variance.value().array(), false, 0, 2, 3);
        Operator normalise = operator("batchnorm")
                .from(x.value(), mean.value(), variance.value(), gamma.value(), beta.value())
                .to(y.value());
        tape.there(mode -> {
            if (mode == Tape.Mode.RUNNING_STATISTICS) {
                mean.value().write(runningMean.read());
                variance.value().write(runningVariance.read());
            } else {
                Nd4j.getExecutioner().exec(takeMean);
                Nd4j.exec(takeVariance);
            }
            normalise.run();
        });
        tape.back(() -> runningMean.assign(runningMean, mean.value(), this::follow));
        tape.back(() -> runningVariance.assign(runningVariance, variance.value(), this::follow));
        tape.back(operator("batchnorm_bp")
                .from(x.value(), mean.value(), variance.value(), gamma.value(), beta.value(), y.gradient())
                .to(x.gradient(), mean.gradient(), variance.gradient(), gamma.gradient(), beta.gradient()));
        return y;
    }

    /** With gamma, with beta, along axis 1. */
    private Operator operator(String name) {
        return new Operator(name).integers(1, 1, 1).reals(epsilon);
    }

    private void follow(float[] running, float[] ofBatch) {
        for (int j = 0; j < running.length; j++) {
            running[j] -= (running[j] - ofBatch[j]) * (float) (1 - decay);
        }
    }
}
