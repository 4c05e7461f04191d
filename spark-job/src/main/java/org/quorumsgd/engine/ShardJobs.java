package org.quorumsgd.engine;

import java.io.Serializable;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.api.java.function.Function;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.AgentReport;
import org.quorumsgd.vector.Slices;

/** The jobs of a sharded run. Task i runs where agent i lives, if it can; it finds what it needs from anywhere. */
final class ShardJobs {
    /** What a task has answered, and where it has left its slices. */
    record Done<R>(SliceBlocks.Holder holder, R answer) implements Serializable {}

    private final JavaSparkContext context;
    private final JobLabels labels;
    private final int agents;
    private final Placement placement;
    private final JavaRDD<Integer> tasks;
    private final DeadlineWatch watch;
    private final int marks;

    ShardJobs(JavaSparkContext context, JobLabels labels, int agents, DeadlineRule deadline) {
        this.context = context;
        this.labels = labels;
        this.agents = agents;
        this.placement = Placement.of(context, agents);
        this.tasks = PlacedAgents.of(context.parallelize(first(agents), agents), placement);
        this.watch = new DeadlineWatch(context, labels.runId(), deadline, agents);
        this.marks = newGroup();
    }

    /** How many tasks share the slices of vectors so long: no more than can be at work at a time. */
    int tasksFor(int coordinates) {
        int slots = context.isLocal() ? context.defaultParallelism() : Math.max(1, placement.slots());
        return Math.min(Math.min(agents, slots), Slices.count(coordinates));
    }

    /** @throws ShardsLostException where a task has missed a slice */
    <R> List<Done<R>> run(String what, int count, Function<Integer, R> task) {
        return run(what, count, task, job -> watch.await(what, job));
    }

    /** The same of all agents, by the deadline of a round. */
    <R> List<Done<R>> round(int round, Function<Integer, R> task) {
        return run(labels.round(round), agents, task, job -> {
            watch.round(round + 1L, job, DeadlineWatch.ALL);
            watch.nobodyIsLate();
        });
    }

    /** Remembers where the agents are, and lets them move to executors with fewer. */
    void seen(List<AgentReport> reports) {
        watch.seen(reports);
        placement.seen(reports);
        placement.level();
    }

    /** A number for blocks that are freed together; Spark takes them for those of an RDD. */
    int newGroup() {
        return context.sc().newRddId();
    }

    void free(int group) {
        context.env().blockManager().master().removeRdd(group, false);
    }

    /** Waits until the last groups are freed: an application that ends with such messages under way logs their stack traces. */
    void close(Collection<Integer> groups) {
        boolean waits = !Thread.currentThread().isInterrupted();
        Stream.concat(groups.stream(), Stream.of(marks))
                .forEach(group -> context.sc().unpersistRDD(group, waits));
    }

    /** Ends at the first loss: each further task would wait for the same executor. */
    private <R> List<Done<R>> run(String what, int count, Function<Integer, R> task, Consumer<AgentWork> await) {
        context.setJobGroup(labels.runId(), labels.job(what), true);
        CompletableFuture<String> loss = new CompletableFuture<>();
        AgentJob<Outcome<R>> job =
                AgentJob.submit(context, tasks, first(count), new Attempt<>(marks, task), outcome -> {
                    if (outcome.done == null) {
                        loss.complete(outcome.loss);
                    }
                });
        var unused = loss.thenRun(job::cancel);
        try {
            await.accept(job);
        } catch (Exception e) { // Spark's exceptions are checked but not declared
            if (!loss.isDone()) {
                throw e;
            }
        }
        if (loss.isDone()) {
            throw new ShardsLostException(loss.join());
        }
        return job.answers().stream()
                .map(outcome -> Objects.requireNonNull(outcome.done))
                .toList();
    }

    private static List<Integer> first(int count) {
        return IntStream.range(0, count).boxed().toList();
    }

    private record Outcome<R>(@Nullable Done<R> done, String loss) implements Serializable {}

    /** A loss is an answer: as the failure of a task, Spark would try it again in vain. */
    private record Attempt<R>(int marks, Function<Integer, R> task) implements Function<Integer, Outcome<R>> {
        @Override
        public Outcome<R> call(Integer index) throws Exception {
            SliceBlocks.markHolder(marks);
            try {
                return new Outcome<>(new Done<>(SliceBlocks.Holder.here(), task.call(index)), "");
            } catch (ShardsLostException e) {
                return new Outcome<>(null, String.valueOf(e.getMessage()));
            }
        }
    }
}
