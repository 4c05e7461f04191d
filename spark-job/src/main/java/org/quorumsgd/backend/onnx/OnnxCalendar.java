package org.quorumsgd.backend.onnx;

import static org.quorumsgd.backend.onnx.OnnxProto.Type.FLOAT;
import static org.quorumsgd.backend.onnx.OnnxProto.Type.INT64;

import org.quorumsgd.model.features.CalendarPart;

/** Each {@link CalendarPart} as nodes of an ONNX graph. Month and day follow Howard Hinnant's algorithm {@code civil_from_days}. */
final class OnnxCalendar {
    /** The days from 0000-03-01 to 1970-01-01. */
    private static final int EPOCH = 719_468;

    /** The days in 400 years. */
    private static final int ERA = 146_097;

    private final OnnxGraph graph;

    private OnnxCalendar(OnnxGraph graph) {
        this.graph = graph;
    }

    /** Returns a part of dates that are given as days since 1970, and NaN where a date is missing. */
    static String part(OnnxGraph graph, String days, CalendarPart part) {
        if (part == CalendarPart.NONE) {
            return days;
        }
        String valid = graph.apply("Less", graph.apply("Abs", days), graph.floats(CalendarPart.FURTHEST_DAYS));
        String found = new OnnxCalendar(graph).of(graph.apply("Where", valid, days, graph.floats(0)), part);
        return graph.apply("Where", valid, found, graph.floats(Double.NaN));
    }

    private String of(String days, CalendarPart part) {
        String midnight = graph.apply("Floor", days);
        return switch (part) {
            case NONE -> days;
            case HOUR -> graph.apply("Mul", graph.apply("Sub", days, midnight), graph.floats(24));
            case WEEKDAY -> graph.cast(with("Mod", with("Add", graph.cast(midnight, INT64), 3), 7), FLOAT);
            case MONTH ->
                graph.cast(with("Add", with("Mod", with("Add", month(dayOfYear(midnight)), 2), 12), 1), FLOAT);
            case DAY_OF_YEAR -> graph.cast(dayOfYear(midnight), FLOAT);
            case DAY_OF_MONTH -> {
                String day = dayOfYear(midnight);
                String first = with("Div", with("Add", with("Mul", month(day), 153), 2), 5);
                yield graph.cast(with("Add", graph.apply("Sub", day, first), 1), FLOAT);
            }
        };
    }

    /** Returns the days since the last 1 March, from 0 to 365. */
    private String dayOfYear(String midnight) {
        String ofEra = with("Mod", with("Add", graph.cast(midnight, INT64), EPOCH), ERA);
        String leapDays = graph.apply(
                "Add",
                graph.apply("Sub", with("Div", ofEra, 1460), with("Div", ofEra, 36_524)),
                with("Div", ofEra, ERA - 1));
        String year = with("Div", graph.apply("Sub", ofEra, leapDays), 365);
        String leapYears = graph.apply("Sub", with("Div", year, 4), with("Div", year, 100));
        return graph.apply("Sub", ofEra, graph.apply("Add", with("Mul", year, 365), leapYears));
    }

    /** Returns the months since March, from 0 to 11. */
    private String month(String dayOfYear) {
        return with("Div", with("Add", with("Mul", dayOfYear, 5), 2), 153);
    }

    private String with(String operator, String tensor, long constant) {
        return graph.apply(operator, tensor, graph.whole(constant));
    }
}
