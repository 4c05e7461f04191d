package org.quorumsgd.sharding;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.quorumsgd.sharding.SliceBlocks.Holder;

/**
 * Decides from whom each executor fetches a vector of the driver. The driver sends it to the first, and every executor that has it then
 * sends it to one other at a time, so the copies double.
 */
final class Relay {
    private final Holder driver;
    private final Predicate<String> isLost;
    private final List<Holder> holders = new ArrayList<>();

    /** The source of each executor that is fetching. */
    private final Map<Holder, Holder> sources = new HashMap<>();

    Relay(Holder driver, Predicate<String> isLost) {
        this.driver = driver;
        this.isLost = isLost;
    }

    /** Returns the source, which is the asker if it has a copy, or nothing if it has to ask again later. */
    synchronized Optional<Holder> source(Holder asker) {
        holders.removeIf(each -> isLost.test(each.executor()));
        sources.keySet().removeIf(each -> each.equals(asker) || isLost.test(each.executor()));
        if (holders.contains(asker)) {
            return Optional.of(asker);
        }
        Optional<Holder> source = holders.isEmpty() && sources.isEmpty()
                ? Optional.of(driver)
                : holders.stream().filter(each -> !sources.containsValue(each)).findFirst();
        source.ifPresent(each -> sources.put(asker, each));
        return source;
    }

    /** Notes the end of a transfer. Nobody is sent again to a source that has failed. */
    synchronized void ended(Holder asker, boolean hasCopy) {
        Holder source = sources.remove(asker);
        if (!hasCopy) {
            holders.remove(source == null ? asker : source);
        } else if (!holders.contains(asker)) {
            holders.add(asker);
        }
    }

    synchronized boolean isBusy() {
        return sources.keySet().stream().anyMatch(each -> !isLost.test(each.executor()));
    }
}
