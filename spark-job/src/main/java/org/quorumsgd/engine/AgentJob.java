package org.quorumsgd.engine;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.spark.FutureAction;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.api.java.function.Function;
import org.quorumsgd.event.AgentsLate;
import org.quorumsgd.platform.compat.Seqs;
import scala.Function1;
import scala.Function2;
import scala.collection.Iterator;
import scala.concurrent.Await;
import scala.concurrent.duration.Duration;
import scala.runtime.AbstractFunction0;
import scala.runtime.BoxedUnit;
import scala.util.Try;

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
    private final long submitted = System.nanoTime();
    private final AtomicLong newestAnswer = new AtomicLong(submitted);
    private final StrandedTasks stranded;

    /** Submits a job for the agents that have not answered. */
    private final Supplier<FutureAction<BoxedUnit>> submission;

    private volatile FutureAction<BoxedUnit> action;
    private volatile boolean outlastsCancellation;

    private <T> AgentJob(
            JavaSparkContext context,
            JavaRDD<T> agents,
            List<Integer> asked,
            Function<T, R> function,
            Consumer<R> answered) {
        this.context = context;
        this.asked = asked;
        this.results = new AtomicReferenceArray<>(asked.size());
        this.stranded = new StrandedTasks(context.sc(), this::id);
        this.outlastsCancellation = Cancellation.isOutlasted(context);
        Properties properties = (Properties) context.sc().getLocalProperties().clone();
        this.submission = () -> {
            List<Integer> open = IntStream.range(0, asked.size())
                    .filter(position -> results.get(position) == null)
                    .boxed()
                    .toList();
            List<Object> partitions = open.stream().<Object>map(asked::get).toList();
            KeepResult<R> kept = new KeepResult<>(open, results, newestAnswer, answered);
            try (LocalProperties restored = LocalProperties.save(context)) {
                context.sc().setLocalProperties(properties);
                return context.sc()
                        .submitJob(
                                agents.rdd(),
                                new OnTheOneElement<>(function),
                                Seqs.of(partitions),
                                kept,
                                new Nothing());
            }
        };
        this.action = submission.get();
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
        return new AgentJob<>(context, agents, asked, function, answered);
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
        Try<BoxedUnit> end = action.value().get();
        if (outlastsCancellation
                && end.isFailure()
                && Cancellation.isCauseOf(end.failed().get())) {
            outlastsCancellation = false;
            action = submission.get();
            return false;
        }
        end.get();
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
    private record KeepResult<R>(
            List<Integer> positions, AtomicReferenceArray<R> results, AtomicLong newest, Consumer<R> answered)
            implements Function2<Object, R, BoxedUnit> {
        @Override
        public BoxedUnit apply(Object position, R result) {
            newest.set(System.nanoTime());
            results.set(positions.get((Integer) position), result);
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
