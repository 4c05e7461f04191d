package org.quorumsgd.engine;

import java.io.Serializable;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.apache.spark.SparkContext;

/** Takes one reply from each agent, from work that outlasts its task, and signs of its progress before that. */
public final class Replies implements AutoCloseable {
    private static final long LOOK_MILLIS = 200;

    private final SparkContext context;
    private final String name = "quorum-replies-" + UUID.randomUUID();
    private final Map<Integer, Object> received = new HashMap<>();
    private final Endpoint endpoint;

    /** @param progressed is called for every message */
    public Replies(SparkContext context, Runnable progressed) {
        this.context = context;
        this.endpoint = new Endpoint(name, (sender, message) -> {
            progressed.run();
            if (message.length > 0) {
                take((Integer) message[0], message[1]);
            }
            sender.reply(true);
        });
    }

    public String name() {
        return name;
    }

    /** Sends an agent's reply from its executor. It must consist of the JDK's classes. */
    public static void send(String name, int agent, Serializable reply) {
        Endpoint.send(name, agent, reply);
    }

    /** Says that the work goes on, and fails if the driver no longer waits for it. */
    public static void sendProgress(String name) {
        Endpoint.send(name);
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

    private synchronized void take(int agent, Object reply) {
        received.put(agent, reply);
        notifyAll();
    }

    @Override
    public void close() {
        endpoint.close();
    }
}
