package org.quorumsgd.engine;

import java.util.function.BiConsumer;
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

/** Receives messages from executors in the driver, by Spark's own RPC. A message is an array of the JDK's classes, which that is sure to know. */
public final class Endpoint implements RpcEndpoint, AutoCloseable {
    private final RpcEnv rpcEnv = SparkEnv.get().rpcEnv();
    private final BiConsumer<RpcCallContext, Object[]> receiver;
    private final RpcEndpointRef registered;

    /** @param receiver gets the sender, to which it replies now or later, and the message */
    public Endpoint(String name, BiConsumer<RpcCallContext, Object[]> receiver) {
        this.receiver = receiver;
        this.registered = rpcEnv.setupEndpoint(name, this);
    }

    /** Looks up the driver's endpoint, and fails if that is closed. */
    public static RpcEndpointRef find(String name) {
        SparkEnv env = SparkEnv.get();
        return RpcUtils.makeDriverRef(name, env.conf(), env.rpcEnv());
    }

    /** Sends a message to the driver's endpoint, and waits for any reply. */
    static void send(String name, Object... message) {
        find(name).askSync(message, ClassTag$.MODULE$.Any());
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
                receiver.accept(sender, (Object[]) message);
                return BoxedUnit.UNIT;
            }
        };
    }

    @Override
    public RpcEnv rpcEnv() {
        return rpcEnv;
    }

    @Override
    public void close() {
        rpcEnv.stop(registered);
    }
}
