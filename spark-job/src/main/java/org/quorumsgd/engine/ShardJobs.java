package org.quorumsgd.engine;

import java.util.stream.Stream;
import java.util.Collection;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.api.java.function.Function;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.AgentReport;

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

    /** How many tasks can be at work at a time. */
    int atATime() {
        return Math.min(agents, context.isLocal() ? context.defaultParallelism() : Math.max(1, placement.slots()));
    }

    /** @throws ShardsLostException where a task has missed a slice */
    <R> List<Done<R>> run(String what, int count, Function<Integer, R> task) {
        return done(watch.answers(what, submit(what, count, task)));
    }

    /** The same of all agents, by the deadline of a round. */
    <R> List<Done<R>> round(int round, Function<Integer, R> task) {
        AgentJob<Outcome<R>> job = submit(labels.round(round), agents, task);
        watch.round(round + 1L, job, DeadlineWatch.ALL);
        watch.nobodyIsLate();
        return done(job.answers());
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
Stream.concat(groups.stream(), Stream.of(marks)).forEach(group -> context.env().blockManager().master().removeRdd(group, true));
}

    private <R> AgentJob<Outcome<R>> submit(String what, int count, Function<Integer, R> task) {
        context.setJobGroup(labels.runId(), labels.job(what), true);
        return AgentJob.submit(context, tasks, first(count), new Attempt<>(marks, task));
    }

    private static List<Integer> first(int count) {
        return IntStream.range(0, count).boxed().toList();
    }

    private static <R> List<Done<R>> done(List<Outcome<R>> outcomes) {
        List<Done<R>> done = new ArrayList<>();
        for (Outcome<R> outcome : outcomes) {
            if (outcome.done == null) {
                throw new ShardsLostException(outcome.loss);
            }
            done.add(outcome.done);
        }
        return done;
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
