package org.quorumsgd.engine;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * All that one run keeps in this JVM between its tasks, which is closed with the run. A task knows only the run's id, so this is the one place
 * where that id leads to state.
 */
public final class RunState {
    private static final Map<String, RunState> OF_RUN = new ConcurrentHashMap<>();

    /** What one class keeps for a run. Any thread may use it. */
    public interface Part {
        default void close() {}
    }

    private final Map<Class<? extends Part>, Part> parts = new ConcurrentHashMap<>();

    private RunState() {}

    /** Returns a part of a run's state, which the first call makes. */
    public static <T extends Part> T part(String runId, Class<T> type, Supplier<T> first) {
        return type.cast(
                OF_RUN.computeIfAbsent(runId, id -> new RunState()).parts.computeIfAbsent(type, any -> first.get()));
    }

    /** Returns a part if it exists, and so leaves nothing behind after the run's end. */
    static <T extends Part> Optional<T> find(String runId, Class<T> type) {
        return Optional.ofNullable(OF_RUN.get(runId))
                .map(state -> state.parts.get(type))
                .map(type::cast);
    }

    /** Closes one part, which a later call makes anew. */
    public static void close(String runId, Class<? extends Part> type) {
        Optional.ofNullable(OF_RUN.get(runId))
                .map(state -> state.parts.remove(type))
                .ifPresent(Part::close);
    }

    public static void close(String runId) {
        Optional.ofNullable(OF_RUN.remove(runId))
                .ifPresent(state -> state.parts.values().forEach(Part::close));
    }
}
