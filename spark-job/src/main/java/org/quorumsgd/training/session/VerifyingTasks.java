package org.quorumsgd.training.session;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.spark.SparkException;
import org.apache.spark.api.java.JavaSparkContext;
import org.quorumsgd.engine.LocalProperties;
import org.quorumsgd.engine.TaskHadoop;
import org.quorumsgd.store.AgentStateFiles;
import org.quorumsgd.store.Checkpoints;
import org.slf4j.LoggerFactory;

/** Verifies the agents' files of a checkpoint in parallel on the executors. */
record VerifyingTasks(JavaSparkContext context) implements Checkpoints.Verifier {
    /** An agent has about so many. */
    private static final int FILES_PER_TASK = 4;

    @Override
    public Set<String> intact(String directory, Map<String, String> hashes) {
        try (LocalProperties restored = LocalProperties.save(context)) {
            context.setJobDescription("quorum · verifying a checkpoint");
            return Set.copyOf(context.parallelize(
                            List.copyOf(hashes.keySet()), Math.max(1, hashes.size() / FILES_PER_TASK))
                    .filter(name -> AgentStateFiles.isIntact(
                            TaskHadoop.configuration(), directory, name, Objects.requireNonNull(hashes.get(name))))
                    .collect());
        } catch (Exception e) { // Spark's exceptions are checked but not declared
            if (!(e instanceof SparkException)
                    || !String.valueOf(e.getMessage()).contains("stage failure")) {
                throw e;
            }
            LoggerFactory.getLogger(VerifyingTasks.class)
                    .warn("The driver verifies {}, because the executors could not", directory);
            return Set.of();
        }
    }
}
