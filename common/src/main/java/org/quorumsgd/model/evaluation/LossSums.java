package org.quorumsgd.model.evaluation;

import java.io.Serializable;
import org.quorumsgd.model.metric.Metric;

/** The sums over the examples in a range of values of their weights w and losses l: w, w l, and for the standard error w^2, w^2 l and w^2 l^2. */
record LossSums(double from, double to, long count, double weight, double wl, double ww, double wwl, double wwll)
        implements Serializable {
    static final LossSums ZERO = new LossSums(Double.POSITIVE_INFINITY, Double.NEGATIVE_INFINITY, 0, 0, 0, 0, 0, 0);

    static LossSums of(double value, double w, double l) {
        return new LossSums(value, value, 1, w, w * l, w * w, w * w * l, w * w * l * l);
    }

    LossSums plus(LossSums other) {
        return new LossSums(
                Math.min(from, other.from),
                Math.max(to, other.to),
                count + other.count,
                weight + other.weight,
                wl + other.wl,
                ww + other.ww,
                wwl + other.wwl,
                wwll + other.wwll);
    }

    /** Returns the {@link ReportSums#importanceMetric} of the examples. */
    double value(ReportSums kind) {
        return isRoot(kind) ? Math.sqrt(wl / weight) : wl / weight;
    }

    /** The standard error of a weighted mean m is sqrt(sum w^2 (l - m)^2) / sum w, and that of its root is 1 / (2 sqrt(m)) of it. */
    double standardError(ReportSums kind) {
        double mean = wl / weight;
        double error = Math.sqrt(Math.max(0, wwll - 2 * mean * wwl + mean * mean * ww)) / weight;
        return isRoot(kind) ? error / (2 * Math.sqrt(mean)) : error;
    }

    private boolean isRoot(ReportSums kind) {
        return kind.importanceMetric().equals(Metric.RMSE) && wl > 0;
    }
}
