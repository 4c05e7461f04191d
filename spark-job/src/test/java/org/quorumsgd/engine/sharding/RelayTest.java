package org.quorumsgd.engine.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.quorumsgd.engine.sharding.Relay.Outcome;
import org.quorumsgd.engine.sharding.SliceBlocks.Holder;

final class RelayTest {
    private static final Holder DRIVER = holder("driver");
    private static final Holder A = holder("a");
    private static final Holder B = holder("b");

    private final Set<String> lost = new HashSet<>();
    private final Relay relay = new Relay(DRIVER, lost::contains, Duration.ofHours(1));

    private static Holder holder(String executor) {
        return new Holder(executor, "host", 1);
    }

    @Test
    void theDriverSendsOnceAndTheCopiesDouble() {
        List<Holder> waiting = new ArrayList<>(
                IntStream.range(0, 64).mapToObj(i -> holder("e" + i)).toList());
        List<Holder> sources = new ArrayList<>();
        List<Integer> transfers = new ArrayList<>();
        while (!waiting.isEmpty()) {
            List<Holder> served = new ArrayList<>();
            for (Holder asker : waiting) {
                relay.source(asker).ifPresent(source -> {
                    sources.add(source);
                    served.add(asker);
                });
            }
            served.forEach(asker -> relay.ended(asker, Outcome.COPIED));
            waiting.removeAll(served);
            transfers.add(served.size());
        }

        assertThat(transfers).containsExactly(1, 1, 2, 4, 8, 16, 32);
        assertThat(sources).containsOnlyOnce(DRIVER);
        assertThat(relay.source(holder("e7"))).contains(holder("e7"));
    }

    @Test
    void nobodyWaitsForAnExecutorThatIsLostWhileItFetches() {
        assertThat(relay.source(A)).contains(DRIVER);
        assertThat(relay.source(B)).isEmpty();

        lost.add("a");

        assertThat(relay.isBusy()).isFalse();
        assertThat(relay.source(B)).contains(DRIVER);
    }

    @Test
    void nobodyWaitsForEverForAnExecutorThatStalls() {
        Relay impatient = new Relay(DRIVER, lost::contains, Duration.ZERO);

        assertThat(impatient.source(A)).contains(DRIVER);
        assertThat(impatient.source(B)).contains(DRIVER);
        impatient.ended(B, Outcome.COPIED);
        assertThat(impatient.source(holder("c"))).contains(B);
        assertThat(impatient.source(holder("d")))
                .as("B may be the one that stalls")
                .contains(DRIVER);
        assertThat(impatient.isBusy()).as("a slow transfer keeps its source").isTrue();
    }

    @Test
    void aSourceIsAskedAgainUnlessItHasFailed() {
        assertThat(relay.source(A)).contains(DRIVER);
        relay.ended(A, Outcome.COPIED);
        assertThat(relay.source(B)).contains(A);

        relay.ended(B, Outcome.GIVEN_UP);
        assertThat(relay.source(B)).contains(A);
        relay.ended(B, Outcome.SOURCE_FAILED);

        assertThat(relay.source(B)).contains(DRIVER);
    }
}
