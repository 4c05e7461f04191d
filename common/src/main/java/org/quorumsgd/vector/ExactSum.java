package org.quorumsgd.vector;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A sum of doubles that is rounded once, when it is read: the same in any order and grouping. Infinities and NaN add as IEEE 754 says. */
public final class ExactSum implements Serializable {
    private static final long serialVersionUID = 1L;

    /** Doubles of increasing magnitude whose bits do not overlap (Shewchuk 1997, "Adaptive precision floating-point arithmetic"). */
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
        double[] sum = Arrays.copyOf(terms, terms.length + other.terms.length);
        int count = terms.length;
        for (double term : other.terms) {
            count = grow(sum, count, term);
        }
        return new ExactSum(Arrays.copyOf(sum, count));
    }

    /** Adds a double to so many terms, and returns their new number. */
    private static int grow(double[] terms, int count, double added) {
        int kept = 0;
        double carry = added;
        for (int i = 0; i < count; i++) {
            double error = roundingError(carry, terms[i]);
            carry += terms[i];
            if (error != 0) {
                terms[kept++] = error;
            }
        }
        if (carry != 0 || kept == 0) {
            terms[kept++] = carry + 0.0; // no negative zero
        }
        return kept;
    }

    /** Returns the exact a + b less the rounded one. */
    private static double roundingError(double a, double b) {
        return Math.abs(a) < Math.abs(b) ? a - (a + b - b) : b - (a + b - a);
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
        double sum = terms[terms.length - 1];
        for (int i = terms.length - 2; i >= 0; i--) {
            double error = roundingError(sum, terms[i]);
            sum += terms[i];
            if (error != 0) { // The smaller terms matter only if they break a tie.
                double neighbour = error > 0 ? Math.nextUp(sum) : Math.nextDown(sum);
                boolean isPastTie =
                        i > 0 && neighbour - sum == 2 * error && Math.signum(terms[i - 1]) == Math.signum(error);
                return isPastTie ? neighbour : sum;
            }
        }
        return sum;
    }
}
