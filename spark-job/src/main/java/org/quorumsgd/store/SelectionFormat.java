package org.quorumsgd.store;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.Model;
import org.quorumsgd.run.SelectionNumbers;
import org.quorumsgd.selection.Candidate;
import org.quorumsgd.selection.Selection;
import org.quorumsgd.vector.Vector;

/** Converts between a {@link Selection} and its numbers and vectors in a checkpoint. */
final class SelectionFormat {
    private static final String PREFIX = "best-";

    private SelectionFormat() {}

    /** Returns the kept models' vectors by the names of their files. */
    static Map<String, Vector> vectors(Selection selection) {
        Map<String, Vector> vectors = new TreeMap<>();
        for (Candidate kept : selection.best()) {
            vectors.put(parameters(kept.round()), kept.model().parameters());
            vectors.put(statistics(kept.round()), kept.model().statistics());
        }
        return vectors;
    }

    static boolean holds(String file) {
        return file.startsWith(PREFIX);
    }

    /** Returns null for a selection that has seen no evaluation. */
    static @Nullable SelectionNumbers numbers(Selection selection) {
        if (selection.equals(Selection.START)) {
            return null;
        }
        List<SelectionNumbers.Kept> best = selection.best().stream()
                .map(kept -> new SelectionNumbers.Kept(kept.round(), kept.step(), kept.validationLoss()))
                .toList();
        return new SelectionNumbers(selection.round(), selection.lowestLoss(), selection.stalled(), best);
    }

    static Selection read(@Nullable SelectionNumbers numbers, Function<String, Vector> vectors) {
        if (numbers == null) {
            return Selection.START;
        }
        StateChecks.count("evaluations without a lower loss", numbers.stalled());
        List<Candidate> best = numbers.best().stream()
                .map(kept -> new Candidate(
                        kept.round(),
                        kept.step(),
                        kept.validationLoss(),
                        new Model(vectors.apply(parameters(kept.round())), vectors.apply(statistics(kept.round())))))
                .toList();
        return new Selection(numbers.round(), numbers.lowestLoss(), numbers.stalled(), best);
    }

    private static String parameters(int round) {
        return PREFIX + round + ".npy";
    }

    private static String statistics(int round) {
        return PREFIX + round + "-statistics.npy";
    }
}
