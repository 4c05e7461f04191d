package org.quorumsgd.suite;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.bench.Claim;
import org.quorumsgd.bench.Comparison;
import org.quorumsgd.bench.Entrant;
import org.quorumsgd.bench.Target;

/** A comparison in the making: entrants in the order of their turns, and the rows of its table. */
record Lineup(List<Entrant> entrants, List<Claim> claims) {
    Lineup() {
        this(new ArrayList<>(), new ArrayList<>());
    }

    /** With a row of what it measures. */
    Entrant enter(Entrant entrant, @Nullable Target target) {
        entrants.add(entrant);
        claims.add(Claim.of(entrant, target));
        return entrant;
    }

    void ratio(String what, Entrant above, Entrant below, @Nullable Target target) {
        claims.add(Claim.ratio(what, above, below, target));
    }

    Comparison as(String name, String title, int repetitions) {
        return new Comparison(name, title, repetitions, entrants, claims);
    }
}
