package org.quorumsgd.reading;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/** What the first line of a text file tells about the others. */
final class FirstLine {
    private static final List<String> SEPARATORS = List.of(",", ";", "\t", "|");
    private static final String QUOTED = "\"[^\"]*\"";

    private FirstLine() {}

    /** The one that the line has most of; a comma where it has none. */
    static String separator(String line) {
        String bare = line.replaceAll(QUOTED, "");
        String most = SEPARATORS.get(0);
        for (String each : SEPARATORS) {
            most = count(each, bare) > count(most, bare) ? each : most;
        }
        return most;
    }

    private static int count(String separator, String line) {
        return line.split(Pattern.quote(separator), -1).length;
    }

    /** Whether the line is a row already: numbers are names of columns only where they count up or down, as years and indices do. */
    static boolean isData(String[] names) {
        List<String> numbers = Arrays.stream(names)
                .map(String::strip)
                .filter(name -> UntypedText.PLAIN.matcher(name).matches())
                .toList();
        if (numbers.stream().anyMatch(number -> !number.matches("\\d{1,9}"))) {
            return true;
        }
        int step = 0;
        for (int i = 1; i < numbers.size(); i++) {
            int difference = Integer.parseInt(numbers.get(i)) - Integer.parseInt(numbers.get(i - 1));
            if (Math.abs(difference) != 1 || difference == -step) {
                return true;
            }
            step = difference;
        }
        return false;
    }
}
