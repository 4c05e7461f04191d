package org.quorumsgd.engine.sharding;

import java.io.Serializable;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.broadcast.Broadcast;
import org.quorumsgd.agent.AgentReport;
import org.quorumsgd.engine.ComputeThreads;
import org.quorumsgd.engine.DeadlineRule;
import org.quorumsgd.engine.DeadlineWatch;
import org.quorumsgd.engine.JobLabels;
import org.quorumsgd.engine.Placement;
import org.quorumsgd.vector.Slices;
import org.slf4j.LoggerFactory;

/**
 * The work of a sharded run, by its deadlines. Input i is worked on where agent i lives, if it can; it finds what it needs from anywhere.
 * Whatever misses a slice throws {@link ShardsLostException}.
 */
final class ShardTasks {
    /** What has come of an input, and where it has left its slices. */
    record Done<R>(SliceBlocks.Holder holder, R answer) implements Serializable {}

    private static final long MILLIS_TO_END = 15_000;

    /** The clean-ups that still wait for a core, by their run. One would close the workers of a run that has been resumed meanwhile. */
    private static final Map<String, Thread> ENDING = new ConcurrentHashMap<>();

    private final JavaSparkContext context;
    private final String runId;
    private final int agents;
    private final AgentHeap heap;
    private final Placement placement;
    private final Supplier<StandingTasks> newTasks;
    private final StandingTasks tasks;
    private final DeadlineWatch watch;
    private final int marks;
    private final Residents residents;

    /** The executors on which the agents have left their slices. */
    private volatile Set<String> holders = Set.of();

    ShardTasks(
            JavaSparkContext context,
            JobLabels labels,
            int agents,
            DeadlineRule deadline,
            AgentHeap heap,
            Residents residents) {
        this.residents = residents;
        this.context = context;
        this.agents = agents;
        this.heap = heap;
        this.placement = Placement.ofStandingTasks(context, agents, residents.homes());
        residents.awaitSlots(context, placement::slots);
        boolean arePinned = !mayRepeatElsewhere(context.sc().conf())
                && (heap.usesFiles() || context.sc().executorAllocationManager().isEmpty());
        this.newTasks = () -> new StandingTasks(
                context, labels, placement, agents, executor -> arePinned && residents.await(executor));
        this.runId = labels.runId();
        Optional.ofNullable(ENDING.remove(runId)).ifPresent(Thread::interrupt);
        this.tasks = newTasks.get();
        this.watch = new DeadlineWatch(context, labels.runId(), deadline, agents);
        this.marks = newGroup();
    }

    /** How many tasks share the slices of vectors so long. */
    int tasksFor(int coordinates) {
        return Math.min(tasksAtATime(), Slices.count(coordinates));
    }

    int tasksAtATime() {
        return Math.min(agents, context.isLocal() ? localSlots() : Math.max(1, placement.slots()));
    }

    /** Of the numbers below count, which are those of agents. */
    <R> List<Done<R>> run(String what, int count, Order.Work<Integer, R> work) {
        Objects.checkIndex(count - 1, agents);
        return run(what, IntStream.range(0, count).boxed().toList(), work, false);
    }

    /** Of the agents' states, with their objectives. */
    <T, R> List<Done<R>> ask(String what, List<T> states, Order.Work<T, R> work) {
        return run(what, states, work, heap.usesFiles());
    }

    private <T, R> List<Done<R>> run(String what, List<T> inputs, Order.Work<T, R> work, boolean usesWorkers) {
        List<Placement.Team> teams = teams();
        Here here = here(teams);
        StandingTasks.Call<Done<R>> call =
                tasks.submit(teams, inputs, input -> here.run(() -> work.apply(input)), holders, usesWorkers);
        watch.await(what, call);
        return call.answers();
    }

    /** The same by the deadline of a round. */
    <T, R> List<Done<R>> round(int round, List<T> inputs, SharedSlots.Round<T, R> work) {
        List<Placement.Team> teams = teams();
        Set<String> crowded = SharedSlots.crowded(teams, heap, heapBytes(context));
        Here here = here(teams);
        StandingTasks.Call<Done<R>> call = tasks.submit(
                teams,
                inputs,
                new SharedSlots<T, Done<R>>(crowded, (input, turn) -> here.run(() -> work.apply(input, turn))),
                holders,
                heap.usesFiles());
        long begin = System.nanoTime();
        watch.round(round + 1L, call, DeadlineWatch.ALL);
        residents.completed(teams.size(), (System.nanoTime() - begin) * 1e-9);
        watch.nobodyIsLate();
        return call.answers();
    }

    static double heapBytes(JavaSparkContext context) {
        return context.sc().executorMemory() * (double) (1 << 20);
    }

    private Here here(List<Placement.Team> teams) {
        return new Here(marks, SliceRoom.of(teams, heap));
    }

    /** Dynamic allocation asks for executors by the number of tasks, so there each agent has its own. Python workers stay in teams, which keep their slots. */
    private List<Placement.Team> teams() {
        List<Placement.Team> teams = placement.teams(localSlots());
        return context.sc().executorAllocationManager().isDefined() && !heap.usesFiles()
                ? teams.stream().flatMap(Placement.Team::apart).toList()
                : teams;
    }

    private int localSlots() {
        return ComputeThreads.taskSlots(
                context.sc().conf(), Runtime.getRuntime().availableProcessors());
    }

    /** Returns whether the agents will stay where they are. Those on the heap must also have a slot each, or they would fill it. */
    boolean isSettled() {
        return !mayRepeatElsewhere(context.sc().conf())
                && (heap.usesFiles()
                        ? placement.isLevel()
                        : context.sc().executorAllocationManager().isEmpty() && teams().size() == agents);
    }

    /** Does work that leaves slices on the driver's disk. */
    <R> R inDriver(Supplier<R> work) {
        return heap.usesFiles() ? SliceRoom.FILES.during(work) : work.get();
    }

    static boolean mayRepeatElsewhere(SparkConf conf) {
        return conf.getBoolean("spark.speculation", false) || conf.getBoolean("spark.excludeOnFailure.enabled", false);
    }

    /** Remembers where the agents are. Movable ones may go to executors with fewer. */
    void seen(List<AgentReport> reports, boolean areMovable) {
        watch.seen(reports);
        placement.seen(reports);
        holders = Set.copyOf(placement.homes());
        residents.seenOn(holders);
        if (areMovable) {
            placement.level();
        }
    }

    /** A number for blocks that are freed together. */
    int newGroup() {
        return context.sc().newRddId();
    }

    void free(int group) {
        SliceId.free(context.env().blockManager().master(), group, false);
    }

    /**
     * Ends the tasks and frees the groups. That is waited for, since an application that ends with such messages under way logs their stack traces;
     * a thread that has been interrupted only sets it going.
     *
     * @param clearUp what each agent's executor does once the {@link Residents} are closed
     */
    void close(Collection<Integer> groups, Broadcast<?> problem, Order.Work<Integer, Integer> clearUp) {
        tasks.close();
        boolean interrupted = Thread.interrupted(); // or Spark would not even pass the messages on
        try {
            problem.destroy();
            groups.forEach(group -> SliceId.free(context.env().blockManager().master(), group, !interrupted));
            context.sc().unpersistRDD(marks, !interrupted);
        } catch (Exception e) { // Spark's exceptions are checked but not declared
            warnOfLeftovers(e);
        } finally {
            residents.keep(placement.homes(), () -> end(clearUp));
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Another job may have an executor's cores, so the run waits only for a while. */
    private void end(Order.Work<Integer, Integer> clearUp) {
        Thread ending = new Thread(
                () -> {
                    context.clearJobTags(); // A fit that is stopped cancels the jobs with its tag.
                    try (StandingTasks last = newTasks.get()) {
                        if (context.isLocal() || placement.slots() > 0) {
                            last.submit(
                                            teams(),
                                            IntStream.range(0, agents).boxed().toList(),
                                            clearUp,
                                            Set.of(),
                                            false)
                                    .await(Double.POSITIVE_INFINITY);
                        }
                    } catch (Exception e) { // Spark's exceptions are checked but not declared
                        if (ENDING.containsValue(Thread.currentThread())) {
                            warnOfLeftovers(e);
                        }
                    } finally {
                        ENDING.remove(runId, Thread.currentThread());
                    }
                },
                "quorum-end");
        ending.setDaemon(true);
        ENDING.put(runId, ending);
        ending.start();
        try {
            ending.join(MILLIS_TO_END);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void warnOfLeftovers(Exception cause) {
        if (!context.sc().isStopped()) {
            LoggerFactory.getLogger(ShardTasks.class)
                    .warn("Data, models or slices of a run stay on the executors: {}", cause.getMessage());
        }
    }

    private record Here(int marks, SliceRoom room) implements Serializable {
        <R> Done<R> run(Supplier<R> work) {
            SliceBlocks.markHolder(marks);
            return new Done<>(SliceBlocks.Holder.here(), room.during(work));
        }
    }
}
