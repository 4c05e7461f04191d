package org.quorumsgd.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.quorumsgd.contender.Contender;

/**
 * A contender as a comparison enters it.
 *
 * @param unit of what it measures
 * @param warmUp amount that it runs once, before all; 0 for none
 * @param amount that it runs in each repetition, after a quarter of it unmeasured where it was warmed up
 * @param start makes it; should not wait until it is ready, so that several get ready at a time
 */
public record Entrant(String name, String unit, int warmUp, int amount, Supplier<Contender> start) {
    /** One contender for several entrants, started when it is first asked for. */
    public static Supplier<Contender> shared(Supplier<Contender> start) {
        List<Contender> started = new ArrayList<>();
        return () -> {
            if (started.isEmpty()) {
                started.add(start.get());
            }
            return started.get(0);
        };
    }
}
