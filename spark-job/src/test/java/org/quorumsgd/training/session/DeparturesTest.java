package org.quorumsgd.training.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class DeparturesTest {
    @Test
    void anExecutorIsNoticedOnceEvenIfItsAgentsHaveMoved() {
        Set<String> leaving = new HashSet<>(Set.of("idle"));
        Departures departures = new Departures(leaving::contains);
        assertThat(departures.after(Stream.of("0", "1"))).isEmpty();

        leaving.add("1");

        assertThat(departures.after(Stream.of("0"))).containsExactly("1");
        assertThat(departures.after(Stream.of("0", "1"))).isEmpty();
    }
}
