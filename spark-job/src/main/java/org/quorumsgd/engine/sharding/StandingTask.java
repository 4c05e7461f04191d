package org.quorumsgd.engine.sharding;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.spark.SparkEnv;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.function.Function;
import org.apache.spark.rpc.RpcEndpointRef;
import org.apache.spark.rpc.RpcTimeout;
import org.quorumsgd.engine.Endpoint;
import scala.concurrent.duration.Duration;
import scala.reflect.ClassTag$;

/**
 * A task that stays for further work: it asks the driver for an {@link Order}, and with the answer for the next, until it is told to end.
 *
 * @param endpoint the name of the driver's {@link Mailboxes}
 * @param mailbox its own among these
 * @param home the executor that has its agents, or empty if any will do. Spark has no way to insist, so on another one the task ends at once
 */
record StandingTask(String endpoint, int mailbox, String home) implements Function<Integer, Integer> {
    /** An executor whose driver is gone ends by itself. */
    private static final RpcTimeout PATIENCE = new RpcTimeout(Duration.create(365, TimeUnit.DAYS), "a task's patience");

    /** The mailboxes that have a task in this JVM. */
    private static final Set<Integer> SERVED = new HashSet<>();

    @Override
    public Integer call(Integer partition) throws InterruptedException {
        if (home.isEmpty() || home.equals(SparkEnv.get().executorId())) {
            awaitTurn();
            try {
                serve();
            } finally {
                synchronized (SERVED) {
                    SERVED.remove(mailbox);
                    SERVED.notifyAll();
                }
            }
        }
        return partition;
    }

    /** A task that outlasts its {@link Cancellation} may still be at work with the same order. */
    private void awaitTurn() throws InterruptedException {
        synchronized (SERVED) {
            while (!SERVED.add(mailbox)) {
                SERVED.wait();
            }
        }
    }

    private void serve() {
        RpcEndpointRef driver = Endpoint.find(endpoint);
        Object[] order = ask(driver, Mailbox.NO_ORDER, new byte[0]);
        while (order.length > 0) {
            order = ask(driver, (int) order[0], new Order((byte[]) order[1], (byte[]) order[2]).carryOut());
        }
    }

    private Object[] ask(RpcEndpointRef driver, int answered, byte[] answer) {
        long attempt = TaskContext.get().taskAttemptId();
        Object[] message = {mailbox, answered, answer, attempt, SparkEnv.get().executorId()};
        return driver.askSync(message, PATIENCE, ClassTag$.MODULE$.apply(Object[].class));
    }
}
