package org.quorumsgd.agent;

import java.io.Serializable;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The sums from which the metrics of predictions follow, beside loss and errors. They are immutable, and a monoid under {@link #plus} with
 * {@link #NONE}. Means are weighted, so the sums carry their own denominator.
 */
public final class Scores implements Serializable {
    public static final Scores NONE = new Scores(null, Double.NaN, NamedMeans.NONE);

    private static final long serialVersionUID = 2L;

    private final @Nullable MetricSums sums;
    private final double lossWeight;
    private final NamedMeans own;

    private Scores(@Nullable MetricSums sums, double lossWeight, NamedMeans own) {
        this.own = own;
        this.sums = sums;
        this.lossWeight = lossWeight;
    }

    /**
     * Takes over sums, which must not change afterwards.
     *
     * @param lossWeight the sum of the weights that the examples have in the loss
     */
    public static Scores of(MetricSums sums, double lossWeight) {
        return new Scores(sums, lossWeight, NamedMeans.NONE);
    }

    /** Returns the scores of a model that computes its own. */
    public static Scores of(NamedMeans own) {
        return of(own, Double.NaN);
    }

    /** Does the same for one whose loss is a mean over something else than its examples. */
    public static Scores of(NamedMeans own, double lossWeight) {
        return new Scores(null, lossWeight, own);
    }

    public NamedMeans own() {
        return own;
    }

    public Scores plus(Scores other) {
        if (sums == null || other.sums == null) {
            Scores summed = sums == null ? other : this;
            boolean adds = summed.sums == null && !Double.isNaN(lossWeight);
            double weight =
                    adds ? lossWeight + (Double.isNaN(other.lossWeight) ? 0 : other.lossWeight) : summed.lossWeight;
            return new Scores(summed.sums, weight, own.plus(other.own));
        }
        MetricSums both = sums.empty();
        both.add(sums);
        both.add(other.sums);
        return new Scores(both, lossWeight + other.lossWeight, own.plus(other.own));
    }

    /** Returns the sums themselves, which callers must not change. Their type is internal. */
    public Optional<MetricSums> sums() {
        return Optional.ofNullable(sums);
    }

    /** Returns what a sum of losses is divided by. */
    double lossWeight(long count) {
        return Double.isNaN(lossWeight) ? count : lossWeight;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Scores scores
                && Objects.equals(sums, scores.sums)
                && own.equals(scores.own)
                && Double.compare(lossWeight, scores.lossWeight) == 0;
    }

    @Override
    public int hashCode() {
        return Objects.hash(sums, lossWeight);
    }

    @Override
    public String toString() {
        return "Scores[weight " + lossWeight + "]";
    }
}
