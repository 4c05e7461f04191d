package org.quorumsgd.engine;

import java.io.Serializable;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.apache.spark.SparkContext;
import org.apache.spark.SparkEnv;
import org.apache.spark.rpc.RpcCallContext;
import org.apache.spark.rpc.RpcEndpoint;
import org.apache.spark.rpc.RpcEndpointRef;
import org.apache.spark.rpc.RpcEnv;
import org.apache.spark.util.RpcUtils;
import scala.PartialFunction;
import scala.reflect.ClassTag$;
import scala.runtime.AbstractPartialFunction;
import scala.runtime.BoxedUnit;

/** Takes one reply from each agent, by Spark's own RPC, from work that outlasts its task. A reply consists of the JDK's classes, which that is sure to know. */
public final class Replies implements RpcEndpoint, AutoCloseable {
    private static final long LOOK_MILLIS = 200;

    private final SparkContext context;
    private final String name = "quorum-replies-" + UUID.randomUUID();
    private final RpcEndpointRef registered;
    private final Map<Integer, Object> received = new HashMap<>();

    public Replies(SparkContext context) {
        this.context = context;
        this.registered = rpcEnv().setupEndpoint(name, this);
    }

    public String name() {
        return name;
    }

    /** Sends an agent's reply from its executor. */
    public static void send(String name, int agent, Serializable reply) {
        SparkEnv env = SparkEnv.get();
        RpcUtils.makeDriverRef(name, env.conf(), env.rpcEnv())
                .askSync(new Object[] {agent, reply}, ClassTag$.MODULE$.Any());
    }

    /** Waits for an agent's reply. There is none if its executor is lost first. */
    public synchronized Optional<Object> await(int agent, String executor) throws InterruptedException {
        while (!received.containsKey(agent) && lives(executor)) {
            wait(LOOK_MILLIS);
        }
        return Optional.ofNullable(received.get(agent));
    }

    private boolean lives(String executor) {
        return !context.isStopped()
                && (context.isLocal() || context.getExecutorIds().contains(executor));
    }

    private synchronized void take(Object[] message) {
        received.put((Integer) message[0], message[1]);
        notifyAll();
    }

    @Override
    public PartialFunction<Object, BoxedUnit> receiveAndReply(RpcCallContext sender) {
        return new AbstractPartialFunction<>() {
            @Override
            public boolean isDefinedAt(Object message) {
                return message instanceof Object[];
            }

            @Override
            public BoxedUnit apply(Object message) {
                take((Object[]) message);
                sender.reply(true);
                return BoxedUnit.UNIT;
            }
        };
    }

    @Override
    public RpcEnv rpcEnv() {
        return context.env().rpcEnv();
    }

    @Override
    public void close() {
        rpcEnv().stop(registered);
    }
}
