package org.quorumsgd.sharding;

import java.util.concurrent.TimeUnit;
import org.apache.spark.SparkEnv;
import org.apache.spark.api.java.function.Function;
import org.apache.spark.rpc.RpcEndpointRef;
import org.apache.spark.rpc.RpcTimeout;
import org.apache.spark.util.RpcUtils;
import scala.concurrent.duration.Duration;
import scala.reflect.ClassTag$;

/**
 * A task that stays for further work: it asks the driver for an {@link Order}, and with the answer for the next, until it is told to end.
 * Messages are made of the JDK's classes, the only ones that Spark's RPC is sure to know.
 *
 * @param endpoint the name of the driver's {@link Mailboxes}
 * @param mailbox its own among these
 */
record StandingTask(String endpoint, int mailbox) implements Function<Integer, Integer> {
    /** An executor whose driver is gone ends by itself. */
    private static final RpcTimeout PATIENCE = new RpcTimeout(Duration.create(365, TimeUnit.DAYS), "a task's patience");

    @Override
    public Integer call(Integer partition) {
        SparkEnv env = SparkEnv.get();
        RpcEndpointRef driver = RpcUtils.makeDriverRef(endpoint, env.conf(), env.rpcEnv());
        Object[] order = ask(driver, Mailbox.NO_ORDER, "");
        while (order.length > 0) {
            order = ask(driver, (int) order[0], answer(new Order((byte[]) order[1], (byte[]) order[2])));
        }
        return partition;
    }

    /** A loss is an answer, in words: as the failure of a task, Spark would try it again in vain. */
    private static Object answer(Order order) {
        try {
            return order.carryOut();
        } catch (ShardsLostException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private Object[] ask(RpcEndpointRef driver, int answered, Object answer) {
        Object[] message = {mailbox, answered, answer};
        return driver.askSync(message, PATIENCE, ClassTag$.MODULE$.apply(Object[].class));
    }
}
