package org.quorumsgd.engine.sharding;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.spark.SparkContext;
import org.apache.spark.rpc.RpcCallContext;
import org.apache.spark.scheduler.TaskScheduler;
import org.apache.spark.scheduler.TaskSetManager;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.engine.Decommissioning;
import org.quorumsgd.engine.Endpoint;
import scala.collection.JavaConverters;

/**
 * Where the {@link StandingTask}s of a run ask the driver, by Spark's own RPC. While any task of the application waits for a core, those
 * without work are told to end: so they share the cluster as tasks do that end by themselves.
 */
final class Mailboxes implements AutoCloseable {
    enum Stay {
        WHILE_NOBODY_WAITS,
        /** Where it is known beforehand that others will wait. */
        FOR_ONE_ORDER
    }

    /** Between two looks at the scheduler. A task that waits at two of them does not just wait to be launched. */
    private static final long LOOK_MILLIS = 100;

    private static final AtomicInteger NUMBERS = new AtomicInteger();

    private final SparkContext context;
    private final String name = "quorum-mailboxes-" + NUMBERS.getAndIncrement();
    private final Map<Integer, Mailbox> open = new ConcurrentHashMap<>();
    private final Endpoint endpoint;
    private final ScheduledExecutorService looks = Executors.newSingleThreadScheduledExecutor(work -> {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        return thread;
    });

    private List<TaskSetManager> waited = List.of();
    private volatile boolean coresAreWanted;
    private volatile Stay stay = Stay.WHILE_NOBODY_WAITS;

    Mailboxes(SparkContext context) {
        try { // A failure in `look` would end the looks unnoticed, and other jobs would starve.
            var unused = waiting(context.taskScheduler());
        } catch (LinkageError e) {
            throw InvalidInputException.of("Invalid Spark for a sharded run: " + context.version()
                    + " (expected one with the scheduler of Apache Spark, or placement = spread: " + e + ")");
        }
        this.context = context;
        this.endpoint = new Endpoint(name, this::asked);
        var unused = looks.scheduleWithFixedDelay(this::look, LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** The task that will ask at this mailbox. */
    StandingTask add(Mailbox mailbox) {
        int number = NUMBERS.getAndIncrement();
        open.put(number, mailbox);
        return new StandingTask(name, number, mailbox.executor);
    }

    void stay(Stay fromNowOn) {
        stay = fromNowOn;
    }

    void remove(StandingTask task) {
        Mailbox mailbox = open.remove(task.mailbox());
        if (mailbox != null) {
            MissedExecutors.remove(mailbox);
            mailbox.close();
        }
    }

    private void look() {
        List<TaskSetManager> waiting = waiting(context.taskScheduler());
        coresAreWanted = waiting.stream().anyMatch(waited::contains);
        waited = waiting;
        open.values().removeIf(mailbox -> isWanted(mailbox) && !isLeaving(mailbox) && mailbox.closeIfIdle());
    }

    private boolean isWanted(Mailbox mailbox) {
        return coresAreWanted || MissedExecutors.isWanted(mailbox.actualExecutor);
    }

    /** A decommissioned executor takes no other task, and exits after its last. */
    boolean isLeaving(Mailbox mailbox) {
        return Decommissioning.isUnderWay(context, mailbox.actualExecutor);
    }

    /** Stages with tasks that have not begun. */
    private static List<TaskSetManager> waiting(TaskScheduler scheduler) {
        synchronized (scheduler) {
            return JavaConverters.seqAsJavaList(scheduler.rootPool().getSortedTaskSetQueue()).stream()
                    .filter(stage ->
                            !stage.isZombie() && stage.numTasks() > stage.runningTasks() + stage.tasksSuccessful())
                    .toList();
        }
    }

    private void asked(RpcCallContext task, Object[] message) {
        Mailbox mailbox = open.get((Integer) message[0]);
        if (mailbox == null) {
            task.reply(Mailbox.END);
            return;
        }
        mailbox.attempts.add((Long) message[3]);
        mailbox.actualExecutor = (String) message[4];
        MissedExecutors.remove(mailbox);
        boolean yields = (isWanted(mailbox) || stay == Stay.FOR_ONE_ORDER) && !isLeaving(mailbox);
        synchronized (mailbox) { // or the next order may come between the two, time after time
            mailbox.asked(task, (Integer) message[1], (byte[]) message[2]);
            if (yields) {
                mailbox.closeIfIdle();
            }
        }
    }

    @Override
    public void close() {
        looks.shutdownNow();
        endpoint.close();
    }
}
