package org.quorumsgd.engine.sharding;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.JavaSparkContext;
import org.quorumsgd.engine.AgentJob;
import org.quorumsgd.engine.AgentWork;
import org.quorumsgd.engine.Cancellation;
import org.quorumsgd.engine.Failures;
import org.quorumsgd.engine.JobLabels;
import org.quorumsgd.engine.LostExecutors;
import org.quorumsgd.engine.PlacedAgents;
import org.quorumsgd.engine.Placement;
import org.quorumsgd.event.AgentsLate;

/**
 * Work for agents without a Spark job each time: a {@link StandingTask} for each {@link Placement.Team}, begun when it is first needed. Each
 * is a job of its own and waits for no other, so there need not be cores for all at a time. For one thread.
 */
final class StandingTasks implements AutoCloseable {
    /** Spark counts a task's failures, and holds the locks that it has taken, until it ends. */
    private static final Duration LONGEST_STAY = Duration.ofMinutes(10);

    /** Between two looks at whether Spark has given a task up. */
    private static final long LOOK_NANOS = 50_000_000;

    private static final double SECONDS_TO_END = 5;

    /** After a loss, so long may the other agents take to end their work. An interruption would cost them their workers. */
    private static final double SECONDS_TO_SURVIVE = 30;

    private final JavaSparkContext context;
    private final JobLabels labels;
    private final JavaRDD<Integer> partitions;
    private final Mailboxes mailboxes;
    private final Predicate<String> isAwaited;
    private final Map<Placement.Team, HiredTask> hired = new HashMap<>();

    /** Those that have been told to end. */
    private final List<HiredTask> ending = new ArrayList<>();

    private double secondsToEnd = SECONDS_TO_END;

    /** @param isAwaited whether a task waits for that executor if it is its team's, whatever {@code spark.locality.wait} is */
    StandingTasks(
            JavaSparkContext context, JobLabels labels, Placement placement, int agents, Predicate<String> isAwaited) {
        this.isAwaited = isAwaited;
        this.context = context;
        this.labels = labels;
        this.partitions = PlacedAgents.of(
                context.parallelize(IntStream.range(0, agents).boxed().toList(), agents), placement);
        this.mailboxes = new Mailboxes(context.sc());
    }

    /**
     * Input i is worked on where agent i lives; there may be fewer inputs than agents.
     *
     * @param holders the executors whose loss ends the call
     * @param usesWorkers whether the other tasks may then finish their work
     */
    <T, R> Call<R> submit(
            List<Placement.Team> teams,
            List<T> inputs,
            Order.Work<T, R> work,
            Set<String> holders,
            boolean usesWorkers) {
        requireAlive(holders);
        Set<Placement.Team> current = Set.copyOf(teams);
        Map.copyOf(hired).forEach((team, task) -> {
            if (!current.contains(team)
                    || (System.nanoTime() - task.since > LONGEST_STAY.toNanos()
                            && !mailboxes.isLeaving(task.mailbox))) {
                dismiss(team);
            }
        });
        mailboxes.stay(outnumberSlots(teams) ? Mailboxes.Stay.FOR_ONE_ORDER : Mailboxes.Stay.WHILE_NOBODY_WAITS);
        byte[] function = Order.pack(work);
        Call<R> call = new Call<>(holders, usesWorkers);
        for (Placement.Team team : teams) {
            List<Integer> asked =
                    team.agents().stream().filter(i -> i < inputs.size()).toList();
            if (!asked.isEmpty()) {
                List<T> own = asked.stream().map(inputs::get).toList();
                call.post(team, asked, new Order(function, Order.pack(new ArrayList<>(own))));
            }
        }
        return call;
    }

    /** The driver knows of a loss long before a task that fetches slices gives up. */
    private void requireAlive(Set<String> holders) {
        for (String executor : holders) {
            if (LostExecutors.isLost(context.sc(), executor)) {
                throw new ShardsLostException(LostExecutors.describe(context.sc(), executor));
            }
        }
    }

    private static boolean outnumberSlots(List<Placement.Team> teams) {
        Map<String, Long> ofExecutor =
                teams.stream().collect(Collectors.groupingBy(Placement.Team::executor, Collectors.counting()));
        return teams.stream().anyMatch(team -> ofExecutor.getOrDefault(team.executor(), 0L) > team.slots());
    }

    private HiredTask hire(Placement.Team team) {
        MissedExecutors.letOthersFirst(team.executor());
        Mailbox mailbox = new Mailbox(team.executor());
        String members = team.agents().stream().map(String::valueOf).collect(Collectors.joining(", "));
        return new HiredTask(context.sc(), mailbox, mailboxes.add(mailbox), isAwaited, task -> {
            labels.describe(context, "agents " + members);
            context.setInterruptOnCancel(!Cancellation.isOutlasted(context));
            return AgentJob.submit(context, partitions, team.agents().subList(0, 1), task);
        });
    }

    private void dismiss(Placement.Team team) {
        HiredTask gone = hired.remove(team);
        ending.removeIf(task -> task.job().isCompleted() && !task.isAtWork());
        if (gone != null) {
            mailboxes.remove(gone.task);
            ending.add(gone);
        }
    }

    /** An application that ends before its tasks would log their failures. */
    @Override
    public void close() {
        List.copyOf(hired.keySet()).forEach(this::dismiss);
        long begin = System.nanoTime();
        while (ending.stream().anyMatch(HiredTask::isAtWork)
                && System.nanoTime() - begin < secondsToEnd * 1e9
                && !Thread.currentThread().isInterrupted()
                && !context.sc().isStopped()) {
            LockSupport.parkNanos(LOOK_NANOS / 10);
        }
        for (HiredTask task : ending) {
            if (task.isAtWork() || task.mailbox.attempts.isEmpty() || secondsToEnd > SECONDS_TO_END) {
                task.abort();
            } else {
                task.job().endWithin(SECONDS_TO_END - (System.nanoTime() - begin) * 1e-9);
            }
        }
        mailboxes.close();
    }

    /** One function at work in the tasks. */
    final class Call<R> implements AgentWork {
        private record Share(List<Integer> agents, HiredTask by, CompletableFuture<byte[]> answer) {}

        private final Map<Placement.Team, Share> shares = new HashMap<>();
        private final Set<String> holders;
        private final boolean usesWorkers;

        private Call(Set<String> holders, boolean usesWorkers) {
            this.holders = holders;
            this.usesWorkers = usesWorkers;
        }

        private void post(Placement.Team team, List<Integer> agents, Order order) {
            HiredTask task = hired.computeIfAbsent(team, StandingTasks.this::hire);
            Optional<CompletableFuture<byte[]>> answer = task.mailbox.post(order);
            if (answer.isPresent()) {
                shares.put(team, new Share(agents, task, answer.get()));
            } else {
                dismiss(team);
                post(team, agents, order);
            }
        }

        /** @throws ShardsLostException at the first loss: each further task would wait for the same executor */
        @Override
        public boolean await(double seconds) {
            long begin = System.nanoTime();
            try {
                while (!answeredWithin((long) Math.min(LOOK_NANOS, seconds * 1e9 - (System.nanoTime() - begin)))) {
                    throwFailure();
                    requireAlive(holders);
                    shares.values().forEach(share -> share.by.keepGoing(share.answer::isDone));
                    if (System.nanoTime() - begin >= seconds * 1e9) {
                        return false;
                    }
                }
                throwFailure();
                return true;
            } catch (Exception e) { // Spark's exceptions are checked but not declared
                boolean mayFinish = usesWorkers && e instanceof ShardsLostException;
                secondsToEnd = mayFinish ? SECONDS_TO_SURVIVE : SECONDS_TO_END;
                shares.forEach((team, share) -> {
                    dismiss(team);
                    if (!mayFinish && !share.answer.isDone()) {
                        share.by.abort();
                    }
                });
                throw e;
            }
        }

        private void throwFailure() {
            for (Share share : shares.values()) {
                if (share.answer.isDone() && Order.isFailure(share.answer.join())) {
                    Order.results(share.answer.join());
                }
            }
        }

        private boolean answeredWithin(long nanos) {
            try {
                CompletableFuture.allOf(
                                shares.values().stream().map(Share::answer).toArray(CompletableFuture[]::new))
                        .get(nanos, TimeUnit.NANOSECONDS);
                return true;
            } catch (TimeoutException e) {
                return false;
            } catch (ExecutionException e) {
                throw Failures.unchecked(e.getCause());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CancellationException("The job was interrupted");
            }
        }

        /** In the order of the inputs; only once all are there. */
        List<R> answers() {
            Map<Integer, R> byAgent = new HashMap<>();
            for (Share share : shares.values()) {
                List<R> results = Order.results(share.answer.join());
                IntStream.range(0, results.size()).forEach(i -> byAgent.put(share.agents.get(i), results.get(i)));
            }
            return IntStream.range(0, byAgent.size()).mapToObj(byAgent::get).toList();
        }

        @Override
        public int answered() {
            return shares.values().stream()
                    .filter(share -> share.answer.isDone())
                    .mapToInt(share -> share.agents.size())
                    .sum();
        }

        /** All of a team are as late as their task, and said to do what it does. */
        @Override
        public List<AgentsLate.Agent> late(List<String> hosts) {
            List<AgentsLate.Agent> late = new ArrayList<>();
            for (Share share : shares.values()) {
                if (!share.answer.isDone() && share.by.job().isCompleted()) {
                    String stage = "waiting for a core of executor " + share.by.mailbox.executor;
                    share.agents.forEach(agent -> late.add(new AgentsLate.Agent(agent, hosts.get(agent), "", stage)));
                } else if (!share.answer.isDone()) {
                    for (AgentsLate.Agent task : share.by.job().late(hosts)) {
                        share.agents.forEach(agent ->
                                late.add(new AgentsLate.Agent(agent, task.host(), task.executor(), task.stage())));
                    }
                }
            }
            // A late task may only be waiting for the slices of an executor that has nothing to do.
            if (!late.isEmpty()) {
                Set<String> asked =
                        late.stream().map(AgentsLate.Agent::executor).collect(Collectors.toCollection(HashSet::new));
                hired.forEach((team, task) -> {
                    if (asked.add(team.executor())) {
                        late.addAll(task.job().silent(hosts));
                    }
                });
            }
            late.sort(Comparator.comparingInt(AgentsLate.Agent::agent));
            return late;
        }
    }
}
