package org.quorumsgd.training.session;

import java.io.IOException;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.spark.SparkEnv;
import org.quorumsgd.agent.AgentQuestion;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.engine.Replies;
import org.quorumsgd.engine.TaskHadoop;
import org.quorumsgd.platform.disk.FileVector;
import org.quorumsgd.store.AgentStateFiles;
import org.quorumsgd.store.Fence;
import org.quorumsgd.store.UnwrittenException;
import org.quorumsgd.vector.HeapVector;
import org.slf4j.LoggerFactory;

/**
 * Writes an agent's state into a checkpoint where the agent lives. A failure to write is an answer: as the failure of a task Spark
 * would try it three times more and then end the run.
 */
record SaveAgent(String directory, Fence fence) implements AgentQuestion<SaveAgent.Saved> {
    private static final Duration BETWEEN_SIGNS = Duration.ofSeconds(1);

    /**
     * What came of it.
     *
     * @param hashes of the files written, by name
     * @param failure why they could not be written; empty where they were
     */
    record Saved(Map<String, String> hashes, String failure) implements Serializable {}

    @Override
    public Saved answer(AgentState state, Objective objective) {
        try {
            return new Saved(AgentStateFiles.write(fence.copiedInto(TaskHadoop.configuration()), directory, state), "");
        } catch (UnwrittenException e) {
            return new Saved(Map.of(), String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a question that only copies the state into local files, and answers with the executor. A thread then replies with the hashes, or with the failure as a text. */
    AgentQuestion<String> inBackground(String replies) {
        return (state, objective) -> {
            List<FileVector> files = new ArrayList<>();
            AgentState copy = state.map(vector -> {
                if (vector.length() == 0) {
                    return HeapVector.zeros(0);
                }
                FileVector file = FileVector.of(vector);
                files.add(file);
                return file;
            });
            Thread writer = new Thread(() -> write(copy, files, replies), "quorum-checkpoint");
            writer.setDaemon(true);
            writer.start();
            return SparkEnv.get().executorId();
        };
    }

    private void write(AgentState copy, List<FileVector> files, String replies) {
        Serializable reply = "The writer of agent " + copy.agent() + " has failed";
        AtomicLong told = new AtomicLong(System.nanoTime());
        Runnable progressed = () -> {
            if (System.nanoTime() - told.get() > BETWEEN_SIGNS.toNanos()) {
                Replies.sendProgress(replies); // Its failure ends a writer that the driver has given up.
                told.set(System.nanoTime());
            }
        };
        try {
            reply = new TreeMap<>(
                    AgentStateFiles.write(fence.copiedInto(TaskHadoop.configuration()), directory, copy, progressed));
        } catch (Exception e) { // Spark's exceptions are checked but not declared
            reply = String.valueOf(e.getMessage());
        } finally {
            files.forEach(FileVector::close);
            try {
                Replies.send(replies, copy.agent(), reply);
            } catch (Exception e) { // An uncaught exception would end the executor.
                LoggerFactory.getLogger(SaveAgent.class)
                        .warn("The driver has not taken the checkpoint of agent {}: {}", copy.agent(), e.getMessage());
            }
        }
    }
}
