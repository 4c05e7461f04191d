package org.quorumsgd.config;

/**
 * Estimates the times of a step and of an exchange from counts, so that no clock decides a result. The constants are those of one
 * core of a server, and of a GPU that is 200 times as fast.
 *
 * @param parameters the trained ones
 * @param sparse those of them in sparse embeddings, whose number does not matter to a step
 * @param stepOperations the floating-point operations in the matrix products of a gradient; infinite if unknown, which lengthens no round
 */
public record RoundCosts(long parameters, long sparse, double stepOperations, boolean usesGpu) {
    /** Those of a model whose exchanges never matter. */
    public static final RoundCosts NONE = new RoundCosts(0, 0, 0, false);

    private static final double OPERATIONS_PER_SECOND = 5e10;
    private static final double GPU_FACTOR = 200;

    /** Seconds for each parameter. The agents share the filter's. */
    private static final double STEP = 8e-9;

    private static final double EXCHANGE = 4e-8;
    private static final double FILTER = 6e-8;

    /** Sorting the used rows and updating them one by one. */
    private static final double SPARSE_STEP = 3e-3;

    /** What any fit spends outside of its rounds. */
    private static final double OTHER_SECONDS = 20;

    /** The exchanges may add this share to the time of the fit. */
    private static final double SHARE = 0.25;

    /** Returns whether sparse embeddings make up most of the model. Few of their rows are used twice in a round, so long rounds hurt little. */
    boolean isMostlySparse() {
        return 2 * sparse > parameters;
    }

    /** Returns the steps that a round needs to be worth its exchange. */
    double worthwhilePeriod(double steps, int agents) {
        double step =
                (stepOperations / OPERATIONS_PER_SECOND + STEP * (parameters - sparse)) / (usesGpu ? GPU_FACTOR : 1)
                        + (sparse > 0 ? SPARSE_STEP : 0);
        double exchange = parameters * (EXCHANGE + FILTER / agents);
        return steps * exchange / (SHARE * (OTHER_SECONDS + steps * step));
    }
}
