package org.quorumsgd.model.features;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.quorumsgd.config.PlainLine;

/** Says in words how a model treats each column. */
public final class ColumnTreatments {
    private static final int MOST_NAMED = 12;

    private ColumnTreatments() {}

    /** Returns the treatment by the column's name. A code in an array or vector has an entry of its own, such as {@code features[3]}. */
    public static Map<String, String> of(Preprocessing preprocessing) {
        Map<String, String> treatments = new LinkedHashMap<>();
        List<Column> columns = preprocessing.columns();
        for (int i = 0; i < columns.size(); i++) {
            treatments.put(columns.get(i).name(), of(preprocessing, columns.get(i), i));
        }
        for (int i = 0; i < preprocessing.derived().size(); i++) {
            if (preprocessing.derived().get(i) instanceof ShiftedNumber number && number.direction() != 0) {
                treatments.put(
                        columns.get(number.source()).nameOf(number.element()),
                        number.direction() > 0 ? "monotone increasing" : "monotone decreasing");
            } else if (preprocessing.derived().get(i) instanceof Day day && !day.isIndicator()) {
                treatments.put(columns.get(day.source()).name(), "date and id");
            } else if (preprocessing.derived().get(i) instanceof Code code) {
                treatments.put(
                        columns.get(code.source()).nameOf(code.element()),
                        (isAlsoNumber(preprocessing, code) ? "number and " : "")
                                + of(preprocessing, code.column(), columns.size() + i));
            }
        }
        return treatments;
    }

    private static String of(Preprocessing preprocessing, Column column, int index) {
        if (column.transform() instanceof Transform.Offset offset) {
            return offset.logarithm() ? "exposure" : "offset";
        }
        boolean isId = column.isCategory()
                && preprocessing.derived().stream()
                        .anyMatch(each -> each.sources().equals(List.of(index)));
        return isId ? "id" : column.kind().description;
    }

    private static boolean isAlsoNumber(Preprocessing preprocessing, Code code) {
        return (preprocessing.columns().get(code.source()).transform() instanceof Transform.Bins bins
                        && bins.binned().stream().anyMatch(number -> number.index() == code.element()))
                || preprocessing.derived().stream()
                        .anyMatch(each -> each instanceof ShiftedNumber shifted
                                && shifted.source() == code.source()
                                && shifted.element() == code.element());
    }

    /** Returns one line for each treatment. Only the list of plain numbers is cut short. */
    public static List<String> lines(Preprocessing preprocessing) {
        Map<String, List<String>> names = new TreeMap<>();
        of(preprocessing)
                .forEach((name, how) ->
                        names.computeIfAbsent(how, first -> new ArrayList<>()).add(name));
        List<String> lines = new ArrayList<>();
        names.forEach((how, all) -> lines.add(PlainLine.of("Learnt as " + how + ": "
                + (how.equals("number") && all.size() > MOST_NAMED
                        ? "the other " + all.size() + " columns"
                        : String.join(", ", all)))));
        preprocessing.derived().stream()
                .filter(each -> each instanceof Day day && day.isIndicator())
                .forEach(day -> lines.add(PlainLine.of(
                        "Learnt as an exceptional day: " + day.column().name())));
        preprocessing.derived().stream()
                .map(preprocessing::cellsOf)
                .filter(cells -> !cells.isEmpty())
                .map(cells -> cells.stream()
                        .map(cell -> preprocessing.columns().get(cell.source()).nameOf(cell.element()))
                        .collect(Collectors.joining(" with ")))
                .distinct()
                .forEach(grid -> lines.add(PlainLine.of("Also learnt on a fine grid: " + grid)));
        long pairs = preprocessing.derived().stream()
                .filter(each ->
                        each.sources().size() > 1 && preprocessing.cellsOf(each).isEmpty())
                .count();
        if (pairs > 0) {
            lines.add("Pairs of columns that are also learnt as an id: " + pairs);
        }
        return lines;
    }
}
