package org.quorumsgd.bench;

import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleBiFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One row of the table: a number for each repetition, from what the entrants measured in it.
 *
 * @param values of all repetitions, from the entrants' measurements by name
 * @param target null where the number is there to be looked at
 */
public record Claim(
        String what,
        String unit,
        Function<Function<String, List<Double>>, List<Double>> values,
        @Nullable Target target) {

    /** What an entrant measured. */
    public static Claim of(Entrant entrant, @Nullable Target target) {
        return new Claim(entrant.name(), entrant.unit(), measured -> measured.apply(entrant.name()), target);
    }

    /** What one measured over what the other measured next to it, in the same repetition. */
    public static Claim ratio(String what, Entrant above, Entrant below, @Nullable Target target) {
        return ratio(what, above.name(), (value, measured) -> value / measured.applyAsDouble(below.name()), target);
    }

    /** @param ofRepetition from what the entrant of that name measured in it, and what any other did */
    public static Claim ratio(
            String what,
            String entrant,
            ToDoubleBiFunction<Double, ToDoubleFunction<String>> ofRepetition,
            @Nullable Target target) {
        Function<Function<String, List<Double>>, List<Double>> values =
                measured -> IntStream.range(0, measured.apply(entrant).size())
                        .mapToObj(i -> ofRepetition.applyAsDouble(
                                measured.apply(entrant).get(i),
                                name -> measured.apply(name).get(i)))
                        .toList();
        return new Claim(what, "ratio", values, target);
    }
}
