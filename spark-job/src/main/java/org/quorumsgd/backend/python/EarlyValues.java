package org.quorumsgd.backend.python;

import java.io.Serializable;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.engine.sharding.DriverVector;
import org.quorumsgd.engine.sharding.ShardsLostException;
import org.quorumsgd.vector.Vector;

/** The initial parameters that the driver fetches from another executor while a {@link Trial} runs. They count if the trial has the same. */
final class EarlyValues {
    /** @param digest the worker's answer to {@code initial_digest} */
    record Built(long digest, Vector parameters) implements Serializable {}

    private Optional<Built> offered = Optional.empty();
    private Optional<Built> fetched = Optional.empty();

    /** Takes what each executor offers, which may be nothing. */
    void offer(List<List<Built>> ofExecutors) {
        offered = ofExecutors.stream().flatMap(List::stream).findFirst();
    }

    void fetch() {
        try {
            fetched = offered.map(built -> new Built(built.digest, DriverVector.of(built.parameters)));
        } catch (ShardsLostException e) { // The trial's executor has them too.
            fetched = Optional.empty();
        }
    }

    Optional<Vector> with(@Nullable Long digest) {
        return fetched.filter(built -> digest != null && built.digest == digest).map(Built::parameters);
    }
}
