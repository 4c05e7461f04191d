package org.quorumsgd.data.table.scan;

import java.util.Comparator;

/** Classes by the names that people give them: 1, 1.0 and "1" are one. */
public final class LabelName {
    /** Numbers by size and before text. */
    static final Comparator<String> ORDER =
            Comparator.<String>comparingDouble(LabelName::number).thenComparing(Comparator.naturalOrder());

    private LabelName() {}

    /** Returns the name of a label, which is text or a Double. */
    public static String of(Object label) {
        if (label instanceof Double number) {
            return number == Math.rint(number) && Math.abs(number) < 1e15
                    ? Long.toString(number.longValue())
                    : number.toString();
        }
        return label.toString();
    }

    private static double number(String name) {
        try {
            return Double.parseDouble(name);
        } catch (NumberFormatException e) {
            return Double.POSITIVE_INFINITY;
        }
    }
}
