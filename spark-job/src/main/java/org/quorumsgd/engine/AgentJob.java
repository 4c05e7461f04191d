package org.quorumsgd.engine;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import org.apache.spark.FutureAction;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.api.java.function.Function;
import org.quorumsgd.compat.Seqs;
import org.quorumsgd.event.AgentsLate;
import scala.Function1;
import scala.Function2;
import scala.collection.Iterator;
import scala.concurrent.Await;
import scala.concurrent.duration.Duration;
import scala.runtime.AbstractFunction0;
import scala.runtime.BoxedUnit;

/**
 * One Spark job over agents: a function of each partition's one element. It runs by itself; whoever wants the results waits.
 *
 * <p>What {@code map(...).collectAsync()} does, without its lambdas: Spark's closure cleaner parses the class files around every
 * lambda anew, which would take a good part of a short round. It passes over functions that are classes of their own.
 */
public final class AgentJob<R> implements AgentAnswers<R> {

    private final JavaSparkContext context;
    private final List<Integer> asked;
    private final AtomicReferenceArray<R> results;
    private final FutureAction<BoxedUnit> action;
    private final long submitted;
    private final AtomicLong newestAnswer;
    private final StrandedTasks stranded;

    private AgentJob(
            JavaSparkContext context,
            List<Integer> asked,
            KeepResult<R> kept,
            FutureAction<BoxedUnit> action,
            long submitted) {
        this.context = context;
        this.asked = asked;
        this.results = kept.results;
        this.newestAnswer = kept.newest;
        this.action = action;
        this.submitted = submitted;
        this.stranded = new StrandedTasks(context.sc(), this::id);
    }

    /** @param asked agents, in agent order */
    public static <T, R> AgentJob<R> submit(
            JavaSparkContext context, JavaRDD<T> agents, List<Integer> asked, Function<T, R> function) {
        return submit(context, agents, asked, function, answer -> {});
    }

    /**
     * The same.
     *
     * @param answered called with each answer, on a thread that must not be held up
     */
    public static <T, R> AgentJob<R> submit(
            JavaSparkContext context,
            JavaRDD<T> agents,
            List<Integer> asked,
            Function<T, R> function,
            Consumer<R> answered) {
        long submitted = System.nanoTime();
        KeepResult<R> kept =
                new KeepResult<>(new AtomicReferenceArray<>(asked.size()), new AtomicLong(submitted), answered);
        List<Object> partitions = new ArrayList<>(asked);
        FutureAction<BoxedUnit> action = context.sc()
                .submitJob(agents.rdd(), new OnTheOneElement<>(function), Seqs.of(partitions), kept, new Nothing());
        return new AgentJob<>(context, asked, kept, action, submitted);
    }

    @Override
    public boolean await(double seconds) {
        return stranded.releaseDuring(seconds, this::awaitOnce);
    }

    private boolean awaitOnce(double seconds) {
        if (seconds <= 0 && !isCompleted()) {
            return false; // spares frequent polls an exception
        }
        try {
            Await.ready(action, Duration.create((long) (seconds * 1e9), TimeUnit.NANOSECONDS));
        } catch (TimeoutException late) {
            return false;
        } catch (InterruptedException e) {
            throw Interrupted.cancelled("The job was interrupted", e);
        }
        action.value().get().get();
        return true;
    }

    @Override
    public boolean isCompleted() {
        return action.isCompleted();
    }

    @Override
    public List<R> answers() {
        List<R> inAgentOrder = new ArrayList<>(asked.size());
        for (int position = 0; position < asked.size(); position++) {
            inAgentOrder.add(results.get(position));
        }
        return inAgentOrder;
    }

    /** What an agent that was asked has answered, if it has. */
    Optional<R> answer(int agent) {
        return Optional.ofNullable(results.get(asked.indexOf(agent)));
    }

    @Override
    public long submitted() {
        return submitted;
    }

    @Override
    public double seconds() {
        return (newestAnswer.get() - submitted) * 1e-9;
    }

    @Override
    public int answered() {
        return asked.size() - missing().size();
    }

    private List<Integer> missing() {
        return asked.stream().filter(agent -> answer(agent).isEmpty()).toList();
    }

    @Override
    public List<AgentsLate.Agent> late(List<String> hosts) {
        return LateAgents.of(context, id(), missing(), hosts);
    }

    /** Returns those of its unfinished agents whose executor does not answer. */
    public List<AgentsLate.Agent> silent(List<String> hosts) {
        return late(hosts).stream()
                .filter(agent -> agent.stage().equals(LateAgents.SILENT))
                .toList();
    }

    /** Returns Spark's number of the job. */
    int id() {
        return (Integer) action.jobIds().head();
    }

    /** Waits so many seconds at most for its end, good or bad, and then cancels it. */
    public void endWithin(double seconds) {
        try {
            if (await(Math.max(0, seconds))) {
                return;
            }
        } catch (Exception e) { // Spark's exceptions are checked but not declared
            if (isCompleted()) {
                return;
            }
        }
        cancel();
    }

    /** Lets nobody work on it any more, as far as threads heed interrupts. */
    public void cancel() {
        action.cancel();
    }

    private record OnTheOneElement<T, R>(Function<T, R> function) implements Function1<Iterator<T>, R>, Serializable {
        @Override
        public R apply(Iterator<T> partition) {
            AssignedGpu.ofTask();
            try {
                return function.call(partition.next());
            } catch (RuntimeException e) {
                throw e;
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /** Runs in the driver, on Spark's one scheduling thread. */
    private record KeepResult<R>(AtomicReferenceArray<R> results, AtomicLong newest, Consumer<R> answered)
            implements Function2<Object, R, BoxedUnit> {
        @Override
        public BoxedUnit apply(Object position, R result) {
            newest.set(System.nanoTime());
            results.set((Integer) position, result);
            answered.accept(result);
            return BoxedUnit.UNIT;
        }
    }

    private static final class Nothing extends AbstractFunction0<BoxedUnit> {
        @Override
        public BoxedUnit apply() {
            return BoxedUnit.UNIT;
        }
    }
}
