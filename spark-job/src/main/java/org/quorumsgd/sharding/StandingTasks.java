package org.quorumsgd.sharding;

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
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.api.java.function.Function;
import org.quorumsgd.engine.AgentJob;
import org.quorumsgd.engine.AgentWork;
import org.quorumsgd.engine.Failures;
import org.quorumsgd.engine.JobLabels;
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

    private record Hired(StandingTask task, Mailbox mailbox, AgentJob<Integer> job, long since) {}

    private final JavaSparkContext context;
    private final JobLabels labels;
    private final List<Integer> agents;
    private final JavaRDD<Integer> partitions;
    private final Mailboxes mailboxes;
    private final Map<Placement.Team, Hired> hired = new HashMap<>();

    /** Of tasks that have been told to end. */
    private final List<AgentJob<Integer>> ending = new ArrayList<>();

    StandingTasks(JavaSparkContext context, JobLabels labels, Placement placement, int agents) {
        this.context = context;
        this.labels = labels;
        this.agents = IntStream.range(0, agents).boxed().toList();
        this.partitions = PlacedAgents.of(context.parallelize(this.agents, agents), placement);
        this.mailboxes = new Mailboxes(context.sc());
    }

    /** Input i is worked on where agent i lives; there may be fewer inputs than agents. */
    <T, R> Call<R> submit(List<Placement.Team> teams, List<T> inputs, Order.Work<T, R> work) {
        Set<Placement.Team> current = Set.copyOf(teams);
        Map.copyOf(hired).forEach((team, task) -> {
            if (!current.contains(team) || System.nanoTime() - task.since > LONGEST_STAY.toNanos()) {
                dismiss(team);
            }
        });
        mailboxes.stay(outnumberSlots(teams) ? Mailboxes.Stay.FOR_ONE_ORDER : Mailboxes.Stay.WHILE_NOBODY_WAITS);
        byte[] function = Order.pack(work);
        Call<R> call = new Call<>();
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

    private static boolean outnumberSlots(List<Placement.Team> teams) {
        Map<String, Long> ofExecutor =
                teams.stream().collect(Collectors.groupingBy(Placement.Team::executor, Collectors.counting()));
        return teams.stream().anyMatch(team -> ofExecutor.getOrDefault(team.executor(), 0L) > team.slots());
    }

    /** An ordinary job, of a task for each agent. */
    <R> AgentJob<R> job(String what, Function<Integer, R> task) {
        labels.describe(context, what);
        return AgentJob.submit(context, partitions, agents, task);
    }

    private Hired hire(Placement.Team team) {
        Mailbox mailbox = new Mailbox();
        StandingTask task = mailboxes.add(mailbox);
        String members = team.agents().stream().map(String::valueOf).collect(Collectors.joining(", "));
        labels.describe(context, "agents " + members);
        AgentJob<Integer> job =
                AgentJob.submit(context, partitions, team.agents().subList(0, 1), task);
        return new Hired(task, mailbox, job, System.nanoTime());
    }

    private void dismiss(Placement.Team team) {
        Hired gone = hired.remove(team);
        ending.removeIf(AgentJob::isCompleted);
        if (gone != null) {
            mailboxes.remove(gone.task);
            ending.add(gone.job);
        }
    }

    /** An application that ends before its tasks would log their failures. */
    @Override
    public void close() {
        List.copyOf(hired.keySet()).forEach(this::dismiss);
        long begin = System.nanoTime();
        for (AgentJob<Integer> job : ending) {
            job.endWithin(SECONDS_TO_END - (System.nanoTime() - begin) * 1e-9);
        }
        mailboxes.close();
    }

    /** One function at work in the tasks. */
    final class Call<R> implements AgentWork {
        private record Share(List<Integer> agents, Order order, Hired by, CompletableFuture<byte[]> answer) {}

        private final Map<Placement.Team, Share> shares = new HashMap<>();

        private void post(Placement.Team team, List<Integer> agents, Order order) {
            Hired task = hired.computeIfAbsent(team, StandingTasks.this::hire);
            Optional<CompletableFuture<byte[]>> answer = task.mailbox.post(order);
            if (answer.isPresent()) {
                shares.put(team, new Share(agents, order, task, answer.get()));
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
                    Map.copyOf(shares).forEach(this::lookAfter);
                    if (System.nanoTime() - begin >= seconds * 1e9) {
                        return false;
                    }
                }
                return true;
            } catch (Exception e) { // Spark's exceptions are checked but not declared
                shares.forEach(this::abandon);
                throw e;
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

        /** A job that has ended without the answer has failed, or one attempt of its task has ended beside another. */
        private void lookAfter(Placement.Team team, Share share) {

            if (share.answer.isCompletedExceptionally()) {
                throw Failures.unchecked(
                        share.answer.handle((bytes, loss) -> loss).join());
            }
            // Waiting also releases a task whose executor is gone. The answer may arrive meanwhile.
            if (!share.answer.isDone() && share.by.job.await(0) && !share.answer.isDone()) {
                dismiss(team);
                post(team, share.agents, share.order);
            }
        }

        private void abandon(Placement.Team team, Share share) {
            dismiss(team);
            if (!share.answer.isDone()) {
                share.by.job.cancel();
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
                if (!share.answer.isDone()) {
                    for (AgentsLate.Agent task : share.by.job.late(hosts)) {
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
                        late.addAll(task.job.silent(hosts));
                    }
                });
            }
            late.sort(Comparator.comparingInt(AgentsLate.Agent::agent));
            return late;
        }
    }
}
