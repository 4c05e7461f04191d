package org.quorumsgd.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.Test;

final class ExecutorWaitTest {
    private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();

    @Test
    void aWaitEndsWithItsConditionItsLimitOrAStop() {
        try (JavaSparkContext context = LocalSpark.context("local[1]")) {
            ExecutorWait wait = new ExecutorWait(context, () -> false);
            AtomicInteger looks = new AtomicInteger();
            assertThat(wait.until(() -> looks.incrementAndGet() == 3, FOREVER)).isTrue();

            Duration limit = Duration.ofMillis(200);
            long begin = System.nanoTime();
            assertThat(wait.until(() -> false, limit)).isFalse();
            assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThanOrEqualTo(limit);
            assertThat(wait.isCancelled()).isFalse();

            ExecutorWait stopped = new ExecutorWait(context, () -> true);
            assertThat(stopped.until(() -> false, FOREVER)).isFalse();
            assertThat(stopped.isCancelled()).isTrue();
        }
    }

    @Test
    void theSessionMayStateTheTimeout() {
        try (JavaSparkContext context = LocalSpark.context("local[1]")) {
            ExecutorWait wait = new ExecutorWait(context, () -> false);
            assertThat(wait.timeout()).isEmpty();
            SparkSession.builder().getOrCreate().conf().set(ExecutorWait.TIMEOUT, "15min");
            assertThat(wait.timeout()).contains(Duration.ofMinutes(15));
        }
    }
}
