package org.quorumsgd.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.quorumsgd.sharding.SliceBlocks.Holder;

final class RelayTest {
    private static final Holder DRIVER = holder("driver");
    private static final Holder A = holder("a");
    private static final Holder B = holder("b");

    private final Set<String> lost = new HashSet<>();
    private final Relay relay = new Relay(DRIVER, lost::contains);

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
            served.forEach(asker -> relay.ended(asker, true));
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
    void aSourceThatFailsIsNotAskedAgain() {
        assertThat(relay.source(A)).contains(DRIVER);
        relay.ended(A, true);
        assertThat(relay.source(B)).contains(A);

        relay.ended(B, false);

        assertThat(relay.source(B)).contains(DRIVER);
    }
}
