package org.quorumsgd.engine;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.spark.scheduler.SparkListener;
import org.apache.spark.scheduler.SparkListenerExecutorRemoved;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Says of executors whose Java runtime has ended in native code that they have, and what to do: Spark tells an exit code. */
public final class NativeCrashes extends SparkListener {
    private static final Logger LOG = LoggerFactory.getLogger(NativeCrashes.class);

    /** 128 and the signal: an illegal instruction, what Java ends itself with, a bus error, an arithmetic one, a segmentation fault. */
    private static final Pattern BY_SIGNAL = Pattern.compile("(?:code|status):? (132|134|135|136|139)\\b");

    @Override
    public void onExecutorRemoved(SparkListenerExecutorRemoved removed) {
        sentence(removed.executorId(), removed.reason()).ifPresent(LOG::warn);
    }

    /** @param reason as the cluster's manager words it */
    static Optional<String> sentence(String executor, String reason) {
        Matcher code = BY_SIGNAL.matcher(reason);
        return code.find()
                ? Optional.of(
                        "Executor " + executor + " crashed in native code (exit code " + code.group(1)
                                + "); its agents repeat their round elsewhere. Its log names the library under"
                                + " \"Problematic frame\". If it happens again, set ONEDNN_MAX_CPU_ISA=AVX2, which selects other, slower kernels")
                : Optional.empty();
    }
}
