package org.quorumsgd.engine;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.spark.SparkEnv;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Carries what a {@link Supervisor} knows of an agent's worker to the JVM in which the run's loop is. */
public final class WorkerNotes implements AutoCloseable {
    private static final String NAME = "quorum-workers-";
    private static final Map<String, WorkerNotes> OF_RUN = new ConcurrentHashMap<>();

    /** In place of an agent's number, for a warning. */
    private static final int WARNING = -1;

    private final String runId;
    private final Consumer<String> warnings;
    private final Map<Integer, String> stalls = new ConcurrentHashMap<>();
    private final @Nullable Endpoint endpoint;

    /** @param warnings is called on any thread */
    public WorkerNotes(String runId, Consumer<String> warnings) {
        this.runId = runId;
        this.warnings = warnings;
        boolean isFirst = OF_RUN.putIfAbsent(runId, this) == null;
        this.endpoint = isFirst && SparkEnv.get().executorId().equals("driver")
                ? new Endpoint(NAME + runId, (sender, message) -> {
                    take((Integer) message[0], (String) message[1]);
                    sender.reply(true);
                })
                : null;
    }

    static void warn(String runId, String warning) {
        send(runId, WARNING, warning);
    }

    /** @param stall where the worker is stuck; empty once it goes on */
    static void stalled(String runId, int agent, String stall) {
        send(runId, agent, stall);
    }

    /** Returns where an agent's worker is stuck, if it is. */
    static Optional<String> stall(String runId, int agent) {
        return Optional.ofNullable(OF_RUN.get(runId))
                .map(notes -> notes.stalls.get(agent))
                .filter(stall -> !stall.isEmpty());
    }

    private static void send(String runId, int agent, String text) {
        WorkerNotes here = OF_RUN.get(runId);
        if (here != null) {
            here.take(agent, text);
            return;
        }
        try {
            Endpoint.send(NAME + runId, agent, text);
        } catch (Exception e) { // Spark's exceptions are checked but not declared
            if (!text.isEmpty()) { // No run listens before or after its training.
                LoggerFactory.getLogger(WorkerNotes.class).warn(text);
            }
        }
    }

    private void take(int agent, String text) {
        if (agent == WARNING) {
            warnings.accept(text);
        } else {
            stalls.put(agent, text);
        }
    }

    @Override
    public void close() {
        if (endpoint != null) {
            endpoint.close();
        }
        OF_RUN.remove(runId, this);
    }
}
