package org.quorumsgd.platform.resources;

import java.math.BigDecimal;
import java.math.RoundingMode;
import org.apache.spark.SparkConf;
import org.quorumsgd.config.InvalidInputException;

/** The cores of a task, which may be a fraction from Spark 4.3 on. As in Spark, the arithmetic is decimal and exact. */
public record TaskCpus(BigDecimal amount) {
    static final String SETTING = "spark.task.cpus";

    private static final BigDecimal LEAST = new BigDecimal("1e-9");
    private static final BigDecimal MOST = BigDecimal.valueOf(Integer.MAX_VALUE);

    public static TaskCpus of(SparkConf conf) {
        String text = conf.get(SETTING, "1");
        try {
            BigDecimal amount = new BigDecimal(text.strip());
            if (amount.compareTo(LEAST) < 0 || amount.compareTo(MOST) > 0) {
                throw invalid(text);
            }
            return new TaskCpus(amount.stripTrailingZeros());
        } catch (NumberFormatException e) {
            throw invalid(text);
        }
    }

    private static InvalidInputException invalid(String text) {
        return InvalidInputException.of("Invalid " + SETTING + ": " + text + " (expected a number from "
                + LEAST.toPlainString() + " to " + MOST + ")");
    }

    /** Returns how many tasks run on so many cores at a time, and at least 1. */
    public int tasksOn(int cores) {
        return Math.max(
                1,
                BigDecimal.valueOf(cores)
                        .divide(amount, 0, RoundingMode.FLOOR)
                        .min(MOST)
                        .intValue());
    }

    /** Returns the threads of a task. Spark rounds up for {@code OMP_NUM_THREADS} too. */
    public int threads() {
        return amount.setScale(0, RoundingMode.CEILING).intValue();
    }

    @Override
    public String toString() {
        return amount.toPlainString();
    }
}
