package org.quorumsgd.data.image;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** A part of a data set, told by the names that files and folders commonly have. */
enum NamedSplit {
    TRAIN("train", "training"),
    TEST("test", "testing", "t10k"),
    VALIDATION("validation", "valid", "val", "dev", "eval");

    private final String[] words;

    NamedSplit(String... words) {
        this.words = words;
    }

    /** What a name says with its first word or its last: train-00000-of-00002, mnist_test, val; else nothing. */
    static Optional<NamedSplit> of(String name) {
        String stem = name.toLowerCase(Locale.ROOT).replaceFirst("\\.[a-z.]+$", "");
        List<String> found = Stream.of(stem.split("[-_. ]+"))
                .map(word -> word.equals("t10k") ? word : word.replaceFirst("[0-9]+$", ""))
                .filter(word -> !word.isEmpty())
                .toList();
        return found.isEmpty() ? Optional.empty() : ofWord(found.get(0)).or(() -> ofWord(found.get(found.size() - 1)));
    }

    private static Optional<NamedSplit> ofWord(String word) {
        return Stream.of(values())
                .filter(split -> List.of(split.words).contains(word))
                .findFirst();
    }
}
