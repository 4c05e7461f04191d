package org.quorumsgd.engine.sharding;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.spark.rpc.RpcCallContext;
import org.jspecify.annotations.Nullable;

/**
 * The driver's side of one {@link StandingTask}: at most one order without an answer. Every attempt of the task that asks is given that
 * order, and the first answer to it counts.
 */
final class Mailbox {
    /** What a task has answered when it first asks. */
    static final int NO_ORDER = 0;

    /** Tells a task to end. */
    static final Object[] END = {};

    /** Spark's numbers of the task's attempts. */
    final Set<Long> attempts = ConcurrentHashMap.newKeySet();

    /** Where the task is to run; empty if nothing is placed. */
    final String executor;

    /** Where it does run, once it has asked. One that does not wait for its executor may have started on any. */
    volatile String actualExecutor;

    private int orders = NO_ORDER;
    private Object @Nullable [] unanswered;
    private CompletableFuture<byte[]> answer = new CompletableFuture<>();
    private @Nullable RpcCallContext idle;
    private boolean closed;

    Mailbox(String executor) {
        this.executor = executor;
        this.actualExecutor = executor;
    }

    /** The answer to come; none where the task has been told to end. */
    synchronized Optional<CompletableFuture<byte[]>> post(Order order) {
        if (closed) {
            return Optional.empty();
        }
        Object[] message = {++orders, order.function(), order.inputs()};
        unanswered = message;
        answer = new CompletableFuture<>();
        reply(message);
        return Optional.of(answer);
    }

    synchronized void asked(RpcCallContext task, int answered, byte[] result) {
        if (answered == orders && unanswered != null) {
            unanswered = null;
            answer.complete(result);
        }
        reply(END); // to another attempt
        idle = task;
        if (closed) {
            reply(END);
        } else if (unanswered != null) {
            reply(unanswered);
        }
    }

    /** Lets the task end unless it has work; tells whether it does. */
    synchronized boolean closeIfIdle() {
        if (unanswered == null && orders > NO_ORDER) {
            close();
        }
        return closed;
    }

    /** Lets the task end, now or when it next asks. */
    synchronized void close() {
        closed = true;
        reply(END);
    }

    private void reply(Object[] message) {
        if (idle != null) {
            idle.reply(message);
            idle = null;
        }
    }
}
