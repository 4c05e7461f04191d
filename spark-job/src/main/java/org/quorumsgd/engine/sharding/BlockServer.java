package org.quorumsgd.engine.sharding;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.apache.commons.lang3.reflect.FieldUtils;
import org.apache.spark.network.BlockDataManager;
import org.apache.spark.network.buffer.ManagedBuffer;
import org.apache.spark.storage.BlockId;
import org.apache.spark.storage.BlockManager;
import org.slf4j.LoggerFactory;

/**
 * Lets Spark's own block server send blocks that its block manager does not hold. They need no further port, and have Spark's authentication and
 * encryption. Spark has no public method for this, so the server's source of blocks is wrapped by reflection.
 */
final class BlockServer {
    private static final String SOURCE = "blockManager";

    private BlockServer() {}

    /** Makes the server look up each block here first, and returns whether this Spark allows that. */
    static boolean alsoServe(BlockManager manager, Function<SliceId, Optional<? extends ManagedBuffer>> ours) {
        try {
            Object transport = FieldUtils.readField(manager.blockTransferService(), "transportContext", true);
            Object server = FieldUtils.readField(transport, "rpcHandler", true);
            Object source = FieldUtils.readField(server, SOURCE, true);
            InvocationHandler both = (proxy, method, arguments) -> {
                Optional<? extends ManagedBuffer> found =
                        method.getName().equals("getLocalBlockData") && arguments[0] instanceof BlockId block
                                ? SliceId.of(block).flatMap(ours)
                                : Optional.empty();
                try {
                    return found.isPresent() ? found.get() : method.invoke(source, arguments);
                } catch (InvocationTargetException e) {
                    throw Objects.requireNonNullElse(e.getCause(), e);
                }
            };
            Class<?>[] types = {BlockDataManager.class};
            FieldUtils.writeField(server, SOURCE, Proxy.newProxyInstance(types[0].getClassLoader(), types, both), true);
            return true;
        } catch (ReflectiveOperationException | RuntimeException e) {
            LoggerFactory.getLogger(BlockServer.class)
                    .warn(
                            "This Spark cannot serve ranges of files, so slices become disk blocks, which is slower ({})",
                            e.toString());
            return false;
        }
    }
}
