package org.quorumsgd.run;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How a model's predictions and errors vary with the columns of a table; a part of {@link EvaluationReport}.
 *
 * @param examples the size of the sample that gives the segments and the shares of values
 * @param metric the name of what a segment measures
 * @param overall that metric on the whole sample
 * @param worstSegments the worst first, at most one for each column
 * @param averagedExamples how many examples each point of a dependence averages
 * @param members how many of an ensemble's members predicted those
 * @param dependence the most important column first
 */
public record ColumnEffects(
        long examples,
        String metric,
        double overall,
        List<Segment> worstSegments,
        long averagedExamples,
        int members,
        List<Dependence> dependence) {
    /** The examples that have a value, or a range of values, in a column, and their metric with its standard error. */
    public record Segment(String column, String values, long examples, double value, double standardError) {}

    /**
     * Partial dependence: the mean prediction when all examples are given the same value of a column (Friedman 2001, section 8.2).
     *
     * @param kind {@code number}, {@code date} or {@code category}
     * @param output the label that is predicted, or the class whose probability is
     */
    public record Dependence(String column, String kind, String output, List<Point> points) {}

    /**
     * The mean prediction for one value.
     *
     * @param position the number, or the days since 1970; null for a category and for a missing value
     * @param share of the examples that have exactly this value
     */
    public record Point(
            String value, @JsonProperty @Nullable Double position, double share, double prediction) {}

    public ColumnEffects {
        worstSegments = List.copyOf(worstSegments);
        dependence = List.copyOf(dependence);
    }
}
