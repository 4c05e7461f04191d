package org.quorumsgd.dl4j;

import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.quorumsgd.dl4j.prepared.Blueprint;
import org.quorumsgd.dl4j.prepared.PreparedNetwork;

/** The prepared networks of one blueprint in this JVM: as many as have computed at a time, not one an agent, until their last user leaves. */
final class PreparedNetworks {
    private final Blueprint blueprint;
    private final Deque<PreparedNetwork> idle = new ConcurrentLinkedDeque<>();
    private final AtomicInteger users = new AtomicInteger();

    PreparedNetworks(Blueprint blueprint) {
        this.blueprint = blueprint;
    }

    Blueprint blueprint() {
        return blueprint;
    }

    void join() {
        users.incrementAndGet();
    }

    void leave() {
        if (users.decrementAndGet() == 0) {
            Stream.generate(idle::poll).takeWhile(Objects::nonNull).forEach(PreparedNetwork::close);
        }
    }

    /** One that failed is not used again. */
    <R> R use(Function<PreparedNetwork, R> work) {
        PreparedNetwork network = Objects.requireNonNullElseGet(idle.poll(), () -> new PreparedNetwork(blueprint));
        try {
            R result = Temporaries.keptFor(() -> work.apply(network));
            idle.push(network);
            return result;
        } catch (RuntimeException | Error e) {
            network.close();
            throw e;
        }
    }
}
