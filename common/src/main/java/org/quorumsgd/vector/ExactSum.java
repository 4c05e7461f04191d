package org.quorumsgd.vector;

import java.io.Serializable;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.DoubleStream;

/** A sum of doubles that is rounded once, when it is read: the same in any order and grouping. Infinities and NaN add as IEEE 754 says. */
public final class ExactSum implements Serializable {
    private static final long serialVersionUID = 1L;

    /** The nearest double, then the nearest to what that leaves, and so on. */
    private final double[] terms;

    private ExactSum(double... terms) {
        this.terms = terms;
    }

    public static ExactSum of(double value) {
        return new ExactSum(value);
    }

    public ExactSum plus(ExactSum other) {
        if (other.value() == 0 && value() != 0) {
            return this;
        } // as for each layer outside a slice
        if (!Double.isFinite(value() + other.value())) {
            return of(value() + other.value());
        }
        BigDecimal rest = exact().add(other.exact());
        DoubleStream.Builder sum = DoubleStream.builder();
        do {
            double term = rest.doubleValue();
            sum.add(term);
            rest = rest.subtract(new BigDecimal(term));
        } while (rest.signum() != 0);
        return new ExactSum(sum.build().toArray());
    }

    /** Place by place; no sums at all are zeros. */
    public static List<ExactSum> plus(List<ExactSum> some, List<ExactSum> others) {
        List<ExactSum> sums = new ArrayList<>(others);
        for (int i = 0; i < some.size(); i++) {
            sums.set(i, some.get(i).plus(others.get(i)));
        }
        return sums;
    }

    public double value() {
        return terms[0];
    }

    private BigDecimal exact() {
        return Arrays.stream(terms).mapToObj(BigDecimal::new).reduce(BigDecimal.ZERO, BigDecimal::add);
    }
}
