package org.quorumsgd.data.table.scan;

import java.io.Serializable;

/**
 * Weight, mean and sum of squared deviations of several numbers, each where it is there and finite (Welford 1962; put together as Chan, Golub and
 * LeVeque 1983 do). Sums round: the same rows in the same order give the same bits.
 */
public final class Moments implements Serializable {
    private static final long serialVersionUID = 1L;

    private final double[] count;
    private final double[] mean;
    private final double[] squares;

    public Moments(int numbers) {
        count = new double[numbers];
        mean = new double[numbers];
        squares = new double[numbers];
    }

    public void add(int number, double value, double weight) {
        if (Double.isFinite(value)) {
            double difference = value - mean[number];
            count[number] += weight;
            mean[number] += weight * difference / count[number];
            squares[number] += weight * difference * (value - mean[number]);
        }
    }

    public void add(Moments other) {
        for (int j = 0; j < count.length; j++) {
            double both = count[j] + other.count[j];
            if (other.count[j] > 0) {
                double difference = other.mean[j] - mean[j];
                mean[j] += difference * other.count[j] / both;
                squares[j] += other.squares[j] + difference * difference * count[j] * other.count[j] / both;
                count[j] = both;
            }
        }
    }

    /** 0 where every value is missing. */
    public float mean(int number) {
        return (float) mean[number];
    }

    public double exactMean(int number) {
        return mean[number];
    }

    /** Of the population; 1 where it is 0, or no number. */
    public float deviation(int number) {
        float deviation = (float) Math.sqrt(squares[number] / count[number]);
        return deviation > 0 && Float.isFinite(deviation) ? deviation : 1;
    }
}
