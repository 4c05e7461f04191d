package org.quorumsgd.training.session;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Notices, once for each, that an executor of a run's agents is decommissioned. */
final class Departures {
    private final Predicate<String> isLeaving;
    private final Set<String> staying = new TreeSet<>();
    private final Set<String> noticed = new HashSet<>();

    Departures(Predicate<String> isLeaving) {
        this.isLeaving = isLeaving;
    }

    /** Returns the executors of this round or an earlier one that have begun to leave since the last call. */
    List<String> after(Stream<String> executorsOfRound) {
        executorsOfRound.filter(id -> !id.isEmpty() && !noticed.contains(id)).forEach(staying::add);
        List<String> leaving = staying.stream().filter(isLeaving).toList();
        leaving.forEach(staying::remove);
        noticed.addAll(leaving);
        return leaving;
    }
}
