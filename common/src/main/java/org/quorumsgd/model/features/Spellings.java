package org.quorumsgd.model.features;

import java.math.BigDecimal;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Categories such as 1.0 and 2.50 lose their last zeros when a reader takes them for numbers. */
public final class Spellings {
    private static final Pattern ENDS_WITH_ZERO = Pattern.compile("-?(0|[1-9]\\d{0,14})\\.\\d{0,14}0");

    private Spellings() {}

    /** Writes a number without needless digits, or returns null if it is not finite. */
    public static @Nullable String shortest(Number number) {
        return Double.isFinite(number.doubleValue())
                ? new BigDecimal(number.toString()).stripTrailingZeros().toPlainString()
                : null;
    }

    /** Returns a column's categories by their shortest spelling as a number, where that differs and means only one of them. */
    public static Map<String, String> of(Column column) {
        Map<String, String> spellings = new TreeMap<>();
        Set<String> ambiguous = new HashSet<>();
        for (String category : column.categories()) {
            if (ENDS_WITH_ZERO.matcher(category).matches()) {
                String shortest = new BigDecimal(category).stripTrailingZeros().toPlainString();
                if (spellings.put(shortest, category) != null) {
                    ambiguous.add(shortest);
                }
            }
        }
        spellings.keySet().removeAll(ambiguous);
        column.categories().forEach(spellings::remove);
        return spellings;
    }
}
