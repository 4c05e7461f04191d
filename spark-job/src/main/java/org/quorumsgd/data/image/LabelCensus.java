package org.quorumsgd.data.image;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.quorumsgd.config.Decoding;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.data.ComposedText;
import org.quorumsgd.platform.io.DataProblems;

/** The labels of one split, counted before any pixel is read: they say which classes there are, and what is wrong with them. */
final class LabelCensus {
    /** The order of labels that all spell numbers. */
    static final Comparator<String> BY_VALUE = Comparator.comparingLong(LabelCensus::value);

    private static final int MOST_LABELS = 1 << 16;
    private static final Pattern NUMBER = Pattern.compile("\\s*[+-]?[0-9]{1,18}(\\.0*)?\\s*");

    /** Where a label was first seen. */
    private record Place(String file, long index, long row) {}

    private final Map<String, Place> firsts = new HashMap<>();
    private final Map<String, Integer> counts = new HashMap<>();
    private String last = "";
    private long rows;
    private long runs;
    private long missing;
    private String firstMissing = "";

    /** @param index of the label in its file */
    void add(String file, long index, String label) {
        if (!label.equals(last) || rows == 0) {
            runs++;
            last = label;
            if (!firsts.containsKey(label)) {
                if (firsts.size() == MOST_LABELS) {
                    throw InvalidInputException.of("Invalid labels in " + file + ": more than "
                            + MOST_LABELS + " different ones (expected classes; " + Keys.DATA_LABEL_COLUMN.name()
                            + " names their column)");
                }
                firsts.put(label, new Place(file, index, rows));
            }
        }
        counts.merge(label, 1, Integer::sum);
        rows++;
    }

    /** Takes in a row without a label. */
    void addMissing(String file, long index) {
        if (missing++ == 0) {
            firstMissing = "label " + index + " in " + file;
        }
    }

    static Optional<Long> number(String label) {
        return NUMBER.matcher(label).matches()
                ? Optional.of(Long.parseLong(label.strip().replaceFirst("\\.0*$", "")))
                : Optional.empty();
    }

    /**
     * The classes of a training split. Numbers from 1 to the number of classes are taken as counted from 1; texts that are not
     * all numbers become classes in their order, and so do numbers that count from neither or are written otherwise, as 01 is.
     *
     * @param asked number of classes that the network is to have; if none, as many as there are labels without a gap
     * @param decoding with the basic one, numbers that count from 0 or 1 lose their spelling
     */
    Classes classes(Optional<Integer> asked, Decoding decoding, DataProblems problems) {
        if (!firsts.keySet().stream().allMatch(label -> number(label).isPresent())) {
            return named(asked, problems);
        }
        LongSummaryStatistics numbers =
                firsts.keySet().stream().mapToLong(LabelCensus::value).summaryStatistics();
        long least = numbers.getMin();
        long most = numbers.getMax();
        boolean isCounted = (least == 0 || least == 1) && most - least + 1 == numbers.getCount() && most > least;
        boolean isPlain = firsts.keySet().stream().allMatch(label -> label.equals(Long.toString(value(label))));
        boolean isOnce =
                firsts.keySet().stream().map(LabelCensus::value).distinct().count() == firsts.size();
        boolean repeats = 2L * firsts.size() <= rows; // unlike prices or ids
        if (asked.isEmpty() && isOnce && (isCounted ? !isPlain && decoding != Decoding.BASIC : repeats)) {
            Classes named = named(asked, problems);
            return new Classes(
                    named.count(), 0, named.names().stream().sorted(BY_VALUE).toList(), true);
        }
        if (asked.isEmpty() && !isCounted) {
            problems.invalid(
                    Keys.DATA_CLASSES.name(),
                    "null",
                    "the number of classes; there are labels from " + least + " to " + most);
        }
        int count = asked.orElse((int) Math.max(2, Math.min(MOST_LABELS, most - least + 1)));
        return new Classes(count, least >= 1 && most == count ? 1 : 0, List.of(), false);
    }

    /** The same of folders, whose names are classes even where they are numbers, unless these count from 0 or 1. */
    Classes classesOfFolders(Optional<Integer> asked, DataProblems problems) {
        boolean isCounted = IntStream.range(0, firsts.size()).allMatch(i -> firsts.containsKey(Integer.toString(i)))
                || IntStream.rangeClosed(1, firsts.size()).allMatch(i -> firsts.containsKey(Integer.toString(i)));
        return isCounted ? classes(asked, Decoding.VIEWER, problems) : named(asked, problems);
    }

    /** Returns the number of different labels. */
    int distinct() {
        return firsts.size();
    }

    private Classes named(Optional<Integer> asked, DataProblems problems) {
        List<String> names = firsts.keySet().stream()
                .map(ComposedText::of)
                .distinct()
                .sorted()
                .toList();
        if (names.size() == 1) {
            problems.invalid(
                    "classes in " + firsts.values().iterator().next().file(), "only " + names.get(0), "at least 2");
        }
        if (asked.isPresent() && names.size() > asked.get()) {
            problems.invalid(
                    Keys.DATA_CLASSES.name(),
                    asked.get(),
                    names.size() + ", the number of different labels in "
                            + place(names.get(0)).file());
        }
        return new Classes(Math.max(asked.orElse(2), names.size()), 0, names, false);
    }

    private Place place(String label) {
        return Objects.requireNonNull(firsts.get(label), label);
    }

    private static long value(String label) {
        return number(label).orElseThrow();
    }

    /** One line for all labels that are none of the classes. */
    void check(Classes classes, DataProblems problems) {
        if (missing > 0) {
            problems.invalid(
                    firstMissing, "null", classes.labels() + (missing > 1 ? "; " + missing + " have none" : ""));
        }
        List<String> others = firsts.keySet().stream()
                .filter(label -> classes.of(label) < 0)
                .sorted(Comparator.comparingLong(label -> place(label).row()))
                .toList();
        if (others.isEmpty()) {
            return;
        }
        Place place = place(others.get(0));
        long count = others.stream().mapToLong(counts::get).sum();
        long most = others.stream()
                .flatMap(label -> number(label).stream())
                .mapToLong(label -> label)
                .max()
                .orElse(-1);
        if (classes.names().isEmpty() && count > 1 && most >= classes.count()) {
            boolean fromOne = firsts.containsKey("1") && !firsts.containsKey("0");
            problems.invalid(
                    Keys.DATA_CLASSES.name(),
                    classes.count(),
                    (fromOne ? most : most + 1) + " for labels up to " + most + ", as in " + place.file());
        } else {
            problems.invalid(
                    "label " + place.index() + " in " + place.file(),
                    others.get(0),
                    classes.labels() + (count > 1 ? "; " + count + " labels are not" : ""));
        }
    }

    /** Where the labels of a table begin that is sorted by them; of any other table nothing. */
    SortedLabels sorted() {
        boolean isSorted = runs == firsts.size() && firsts.size() > 1 && rows >= 2L * firsts.size();
        return new SortedLabels(
                isSorted ? firsts.values().stream().map(Place::row).sorted().toList() : List.of());
    }
}
