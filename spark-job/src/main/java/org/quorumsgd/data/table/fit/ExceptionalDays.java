package org.quorumsgd.data.table.fit;

import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.quorumsgd.model.features.CalendarPart;

/**
 * Finds single days among the newest whose labels are far from those of the days around them, such as a holiday or an incomplete export. Without a
 * feature for such a day, a network explains it by the trend and the calendar, and so predicts it again for the coming days.
 */
final class ExceptionalDays {
    private static final int NEWEST = 28;

    private static final int MOST = 7;

    /** So many newest days that are all exceptional are a new level. */
    private static final int NEW_LEVEL = 4;

    private static final int FEWEST_ROWS = 5;

    /** In median absolute deviations, which is four standard deviations of a normal distribution. */
    private static final double FAR = 6;

    private ExceptionalDays() {}

    /**
     * Returns the days since 1970.
     *
     * @param targets by target and sampled row
     */
    static List<Integer> of(double[] dates, double[][] targets) {
        return Stream.of(targets)
                .flatMap(target -> of(dates, target).stream())
                .distinct()
                .sorted(Comparator.reverseOrder())
                .limit(MOST)
                .toList();
    }

    private static List<Integer> of(double[] dates, double[] target) {
        TreeMap<Integer, DoubleSummaryStatistics> days = new TreeMap<>();
        for (int row = 0; row < dates.length; row++) {
            if (Math.abs(dates[row]) < CalendarPart.FURTHEST_DAYS) {
                days.computeIfAbsent((int) Math.floor(dates[row]), day -> new DoubleSummaryStatistics())
                        .accept(target[row]);
            }
        }
        Map<Integer, Double> means = new TreeMap<>();
        days.descendingMap().entrySet().stream()
                .limit(NEWEST)
                .forEach(day -> means.put(day.getKey(), day.getValue().getAverage()));
        Map<Integer, Double> distances = new TreeMap<>();
        means.forEach((day, mean) -> distances.put(day, Math.abs(mean - usual(day, means))));
        double typical = Math.max(0.01, median(distances.values().stream()));
        // Few rows are chance, as with dates of birth, unless every day has just these.
        boolean isSeries = days.values().stream()
                        .map(DoubleSummaryStatistics::getCount)
                        .distinct()
                        .count()
                == 1;
        List<Integer> far = distances.entrySet().stream()
                .filter(day -> day.getValue() > FAR * typical)
                .map(Map.Entry::getKey)
                .filter(day -> Objects.requireNonNull(days.get(day)).getCount() >= FEWEST_ROWS || isSeries)
                .toList();
        boolean isNewLevel = days.descendingKeySet().stream().limit(NEW_LEVEL).allMatch(far::contains);
        return means.size() >= MOST && far.size() <= means.size() / 4 && !isNewLevel ? far : List.of();
    }

    /** Returns the median of the same weekday in the other weeks, or of all days if there are too few. */
    private static double usual(int day, Map<Integer, Double> means) {
        List<Double> alike = means.entrySet().stream()
                .filter(other -> other.getKey() != day && (other.getKey() - day) % 7 == 0)
                .map(Map.Entry::getValue)
                .toList();
        return median((alike.size() >= 3 ? alike : means.values()).stream());
    }

    private static double median(Stream<Double> values) {
        List<Double> sorted = values.sorted().toList();
        return sorted.isEmpty() ? 0 : sorted.get(sorted.size() / 2);
    }
}
