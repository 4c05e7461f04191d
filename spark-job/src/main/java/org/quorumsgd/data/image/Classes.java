package org.quorumsgd.data.image;

import java.io.Serializable;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.quorumsgd.data.ComposedText;

/**
 * Which class a label stands for: 0 to count - 1, whatever the files call it.
 *
 * @param first the number that the files give class 0: 0, or 1 where they count from 1
 * @param names of the classes, in their order; none where labels are numbers
 * @param areNumbers whether the names spell numbers and ascend with them, so that 01, 1 and 1.0 are one class; else they ascend as texts
 */
public record Classes(int count, int first, List<String> names, boolean areNumbers) implements Serializable {
    /** Numbers from 0. */
    static Classes numbered(int count) {
        return new Classes(count, 0, List.of(), false);
    }

    /** The class of a number; -1 where there is none. */
    int of(long label) {
        if (!names.isEmpty()) {
            return of(Long.toString(label));
        }
        return label >= first && label - first < count ? (int) (label - first) : -1;
    }

    /** The class of a text: of its name, or of the number that it spells; -1 where there is none. */
    int of(String label) {
        if (names.isEmpty()) {
            return LabelCensus.number(label).map(this::of).orElse(-1);
        }
        if (areNumbers) {
            return LabelCensus.number(label).isEmpty()
                    ? -1
                    : Math.max(-1, Collections.binarySearch(names, label, LabelCensus.BY_VALUE));
        }
        return Math.max(-1, Collections.binarySearch(names, ComposedText.of(label)));
    }

    /** What the files may have. */
    String labels() {
        return names.isEmpty()
                ? first + " to " + (first + count - 1)
                : "one of " + String.join(", ", names.subList(0, Math.min(names.size(), 20)))
                        + (names.size() > 20 ? ", ..." : "");
    }

    /** The names of all classes, for people. */
    public List<String> all() {
        return names.isEmpty()
                ? IntStream.range(first, first + count)
                        .mapToObj(String::valueOf)
                        .toList()
                : names;
    }
}
