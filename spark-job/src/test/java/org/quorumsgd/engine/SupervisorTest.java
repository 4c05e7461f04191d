package org.quorumsgd.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.spark.SparkException;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.JavaSparkContext;
import org.junit.jupiter.api.Test;
import org.quorumsgd.agent.LostObjectiveException;

class SupervisorTest {
    private static final AtomicInteger HANGS = new AtomicInteger();

    private static final class Hang extends LostObjectiveException {
        private static final long serialVersionUID = 1L;

        Hang() {
            super("It hangs");
            HANGS.incrementAndGet();
        }

        @Override
        public boolean isHang() {
            return true;
        }
    }

    @Test
    void aHangEndsTheFurtherAttemptsOfItsTaskButNoneOfALaterApplication() {
        try (JavaSparkContext spark = LocalSpark.context("local[1,3]")) {
            assertThrows(
                    SparkException.class,
                    () -> spark.parallelize(List.of(1), 1)
                            .map(each -> supervised(() -> {
                                throw new Hang();
                            }))
                            .collect());
        }
        assertEquals(LostObjectiveException.ATTEMPTS, HANGS.get());

        try (JavaSparkContext spark = LocalSpark.context("local[1,3]")) {
            List<Integer> attempts = spark.parallelize(List.of(1), 1)
                    .map(each -> supervised(SupervisorTest::secondAttempt))
                    .collect();
            assertEquals(List.of(1), attempts);
        }
    }

    private static int supervised(Supplier<Integer> work) {
        return Supervisor.current().retrying(work);
    }

    private static int secondAttempt() {
        if (TaskContext.get().attemptNumber() == 0) {
            throw new IllegalStateException("The first attempt fails");
        }
        return TaskContext.get().attemptNumber();
    }
}
