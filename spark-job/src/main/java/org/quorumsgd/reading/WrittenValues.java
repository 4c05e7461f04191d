package org.quorumsgd.reading;

import static java.util.stream.Collectors.toCollection;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.unsafe.Platform;
import org.apache.spark.unsafe.types.UTF8String;

/** How the values of one column of text are written. */
final class WrittenValues implements Serializable {
    private static final long serialVersionUID = 1L;

    private final Set<WrittenForm> forms;
    private boolean some;
    private boolean codes;

    private WrittenValues(Set<WrittenForm> asked) {
        forms = EnumSet.noneOf(WrittenForm.class);
        forms.addAll(asked);
    }

    /**
     * Reads a table once.
     *
     * @param texts a table of text alone
     * @param asked forms to look for in each column
     */
    static List<WrittenValues> of(Dataset<Row> texts, List<Set<WrittenForm>> asked) {
        List<WrittenValues> all = asked.stream().map(WrittenValues::new).toList();
        MalformedRow.told(() -> texts.queryExecution()
                        .toRdd()
                        .toJavaRDD()
                        .mapPartitions(rows -> {
                            // Kryo cannot read unmodifiable lists.
                            List<WrittenValues> part =
                                    asked.stream().map(WrittenValues::new).collect(toCollection(ArrayList::new));
                            while (rows.hasNext()) {
                                InternalRow row = rows.next();
                                for (int i = 0; i < part.size(); i++) {
                                    part.get(i).add(row.isNullAt(i) ? UTF8String.EMPTY_UTF8 : row.getUTF8String(i));
                                }
                            }
                            return List.of(part).iterator();
                        })
                        .collect())
                .forEach(part -> {
                    for (int i = 0; i < part.size(); i++) {
                        all.get(i).add(part.get(i));
                    }
                });
        return all;
    }

    private void add(UTF8String text) {
        if (text.numBytes() > 0) {
            some = true;
            codes |= isCode(text);
            if (!forms.isEmpty()) {
                String characters = text.toString();
                forms.removeIf(form -> !form.fits(characters));
            }
        }
    }

    private void add(WrittenValues other) {
        some |= other.some;
        codes |= other.codes;
        forms.retainAll(other.forms);
    }

    /** The one form that all values have. */
    Optional<WrittenForm> form() {
        return some && forms.size() == 1 ? forms.stream().findFirst() : Optional.empty();
    }

    /** Whether a value looks like a number and is none. */
    boolean hasCodes() {
        return codes;
    }

    /** 01234, or 2D, which Java takes for a number in double precision. */
    static boolean isCode(UTF8String text) {
        int last = text.numBytes() - 1;
        return last > 0
                && (character(text, 0) == '0' && isDigit(character(text, 1))
                        || "dDfF".indexOf(character(text, last)) >= 0 && isDigit(character(text, last - 1)));
    }

    private static byte character(UTF8String text, int place) {
        return Platform.getByte(text.getBaseObject(), text.getBaseOffset() + place);
    }

    private static boolean isDigit(byte character) {
        return character >= '0' && character <= '9';
    }
}
