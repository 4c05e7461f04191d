package org.quorumsgd.engine.sharding;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.quorumsgd.engine.sharding.SliceBlocks.Holder;

/**
 * Decides from whom each executor fetches a vector of the driver. The driver sends it to the first, and every executor that has it then
 * sends it to one other at a time, so the copies double.
 */
final class Relay {
    enum Outcome {
        COPIED,
        SOURCE_FAILED,
        /** The fetching executor has failed by itself, or its task was cancelled. */
        GIVEN_UP
    }

    private record Transfer(Holder source, long begin) {}

    private final Holder driver;
    private final Predicate<String> isLost;
    private final long longestNanos;
    private final List<Holder> holders = new ArrayList<>();

    /** By the executor that fetches. */
    private final Map<Holder, Transfer> transfers = new HashMap<>();

    /** @param longest the time after which nobody waits for a transfer any longer */
    Relay(Holder driver, Predicate<String> isLost, Duration longest) {
        this.driver = driver;
        this.isLost = isLost;
        this.longestNanos = longest.toNanos();
    }

    /** Returns the source, which is the asker if it has a copy, or nothing if it has to ask again later. */
    synchronized Optional<Holder> source(Holder asker) {
        holders.removeIf(each -> isLost.test(each.executor()));
        transfers.remove(asker);
        if (holders.contains(asker)) {
            return Optional.of(asker);
        }
        // Either end of an overdue transfer may have stalled, so its source is neither used nor waited for.
        List<Holder> busy = open().map(Transfer::source).toList();
        boolean isWorthWaiting = open().anyMatch(transfer -> System.nanoTime() - transfer.begin < longestNanos);
        Optional<Holder> source = holders.stream()
                .filter(each -> !busy.contains(each))
                .findFirst()
                .or(() -> Optional.of(driver).filter(any -> !isWorthWaiting));
        source.ifPresent(each -> transfers.put(asker, new Transfer(each, System.nanoTime())));
        return source;
    }

    /** Notes the end of a transfer. Nobody is sent again to a source that has failed. */
    synchronized void ended(Holder asker, Outcome outcome) {
        Transfer transfer = transfers.remove(asker);
        if (outcome == Outcome.SOURCE_FAILED) {
            holders.remove(transfer == null ? asker : transfer.source);
        } else if (outcome == Outcome.COPIED && !holders.contains(asker)) {
            holders.add(asker);
        }
    }

    synchronized boolean isBusy() {
        return open().findAny().isPresent();
    }

    private Stream<Transfer> open() {
        return transfers.entrySet().stream()
                .filter(each -> !isLost.test(each.getKey().executor()))
                .map(Map.Entry::getValue);
    }
}
