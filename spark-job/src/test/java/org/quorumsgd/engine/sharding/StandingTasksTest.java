package org.quorumsgd.engine.sharding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.scheduler.TaskScheduler;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.engine.JobLabels;
import org.quorumsgd.engine.LocalSpark;
import org.quorumsgd.engine.Placement;
import org.quorumsgd.event.AgentsLate;

final class StandingTasksTest {
    private static final List<Integer> INPUTS = List.of(0, 1, 2, 3, 4);
    private static final double LONG_ENOUGH = 60;

    private static final AtomicInteger FAILURES = new AtomicInteger();
    private static final Semaphore BEGUN = new Semaphore(0);
    private static final Semaphore GO_ON = new Semaphore(0);

    private static JavaSparkContext context;

    private Placement placement;
    private StandingTasks tasks;

    @BeforeAll
    static void start() {
        context = LocalSpark.context("local[2,2]");
    }

    @AfterAll
    static void stop() {
        context.close();
    }

    @BeforeEach
    void begin() {
        placement = Placement.of(context, INPUTS.size());
        tasks = new StandingTasks(
                context, new JobLabels("standing", "standing", 1), placement, INPUTS.size(), executor -> true);
    }

    @AfterEach
    void noTaskOutlivesItsRun() throws InterruptedException {
        tasks.close();
        while (context.sc().taskScheduler().rootPool().runningTasks() > 0) {
            Thread.sleep(10);
        }
        BEGUN.drainPermits();
    }

    @Test
    void aSchedulerWithoutThePrivateApiIsNamedBeforeAnyTask() {
        TaskScheduler real = context.sc().taskScheduler();
        InvocationHandler other = (proxy, method, arguments) -> {
            if (method.getName().equals("rootPool")) {
                throw new NoSuchMethodError("TaskScheduler.rootPool()");
            }
            return method.invoke(real, arguments);
        };
        Class<?>[] types = {TaskScheduler.class};
        context.sc().taskScheduler_$eq((TaskScheduler) Proxy.newProxyInstance(types[0].getClassLoader(), types, other));
        try {
            assertThatThrownBy(() -> new Mailboxes(context.sc()).close())
                    .isInstanceOf(InvalidInputException.class)
                    .hasMessageContainingAll("placement = spread", "TaskScheduler.rootPool()");
        } finally {
            context.sc().taskScheduler_$eq(real);
        }
    }

    /** Of two tasks; a machine that holds up the scheduler for long makes one or another end early. */
    @Test
    void tasksStayFromCallToCall() {
        Set<Long> attempts = new HashSet<>();
        for (int call = 0; call < 100; call++) {
            attempts.addAll(answers(2, input -> TaskContext.get().taskAttemptId()));
        }
        assertThat(attempts).hasSizeBetween(2, 20);
    }

    @Test
    void answersAreInTheOrderOfTheInputsAlsoWithMoreTeamsThanCores() {
        assertThat(answers(2, input -> 10 * input)).containsExactly(0, 10, 20, 30, 40);
        assertThat(answers(5, input -> 10 * input)).containsExactly(0, 10, 20, 30, 40);
    }

    /** As with dynamic allocation. */
    @Test
    void tasksThatOutnumberTheSlotsEndWithTheirOrder() {
        List<Placement.Team> apart =
                placement.teams(1).stream().flatMap(Placement.Team::apart).toList();
        Set<Long> attempts = new HashSet<>();
        for (int call = 0; call < 3; call++) {
            StandingTasks.Call<Long> work =
                    tasks.submit(apart, List.of(0), input -> TaskContext.get().taskAttemptId(), Set.of(), false);
            assertThat(work.await(LONG_ENOUGH)).isTrue();
            attempts.addAll(work.answers());
        }
        assertThat(attempts).hasSize(3);
    }

    @Test
    void anotherJobGetsTheCoresOfIdleTasks() {
        answers(2, input -> input);

        assertThat(context.parallelize(INPUTS, 2).count()).isEqualTo(5);

        assertThat(answers(2, input -> input)).isEqualTo(INPUTS);
    }

    @Test
    void workThatFailsIsTriedAsOftenAsATask() {
        FAILURES.set(1);
        assertThat(answers(2, StandingTasksTest::failing)).isEqualTo(INPUTS);

        FAILURES.set(100);
        assertThatThrownBy(() -> answers(2, StandingTasksTest::failing)).hasMessageContaining("input 3 is bad");
        assertThat(answers(2, input -> input)).isEqualTo(INPUTS);
    }

    @Test
    void threeAgentsOnTwoSlotsWorkAtTheSameTime() throws InterruptedException {
        StandingTasks.Call<Integer> call = tasks.submit(
                placement.teams(2),
                List.of(0, 1, 2),
                new SharedSlots<>(Set.of("driver"), (input, turn) -> held(input)),
                Set.of(),
                false);
        BEGUN.acquire(3);
        GO_ON.release(3);

        assertThat(call.await(LONG_ENOUGH)).isTrue();
        assertThat(call.answers()).containsExactly(0, 1, 2);
    }

    @Test
    void workOnASharedSlotIsTriedAgain() {
        FAILURES.set(1);
        assertThat(answers(2, new SharedSlots<>(Set.of("driver"), (input, turn) -> failing(input))))
                .isEqualTo(INPUTS);
    }

    @Test
    void slotsAreSharedOnlyWhereSomeWouldIdleAndTheHeapHasRoom() {
        AgentHeap agent = new AgentHeap(1, 0);
        assertThat(SharedSlots.crowded(placement.teams(4), agent, 20)).hasSize(1);
        assertThat(SharedSlots.crowded(placement.teams(4), agent, 19)).isEmpty();
        assertThat(SharedSlots.crowded(placement.teams(5), agent, 20)).isEmpty();
        assertThat(SharedSlots.crowded(placement.teams(1), agent, 20)).isEmpty();
    }

    private static int failing(int input) {
        if (input == 3 && FAILURES.getAndDecrement() > 0) {
            throw new IllegalStateException("input 3 is bad");
        }
        return input;
    }

    @Test
    void aLossEndsTheCallThoughAnotherTaskStillWaits() {
        assertThatThrownBy(() -> answers(2, input -> {
                    if (input == 0) {
                        BEGUN.acquireUninterruptibly();
                        throw new ShardsLostException("gone");
                    }
                    return held(input);
                }))
                .isInstanceOf(ShardsLostException.class)
                .hasMessage("gone");
    }

    @Test
    void theTeamOfASlowAgentIsLate() throws InterruptedException {
        StandingTasks.Call<Integer> call = submit(2, input -> input == 3 ? held(input) : input);
        BEGUN.acquire();
        while (call.answered() < 3) {
            assertThat(call.await(0.01)).isFalse();
        }

        assertThat(call.late(List.of("", "", "", "", "")))
                .extracting(AgentsLate.Agent::agent)
                .containsExactly(1, 3);

        GO_ON.release();
        assertThat(call.await(LONG_ENOUGH)).isTrue();
    }

    @Test
    void whoKillsTheJobsEndsTheCall() throws InterruptedException {
        StandingTasks.Call<Integer> call = submit(2, StandingTasksTest::held);
        BEGUN.acquire(2);

        context.cancelJobGroup("standing");

        assertThatThrownBy(() -> call.await(LONG_ENOUGH)).hasMessageContaining("cancelled");
    }

    private static int held(int input) {
        BEGUN.release();
        try {
            GO_ON.acquire();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
        return input;
    }

    private <R> StandingTasks.Call<R> submit(int teams, Order.Work<Integer, R> work) {
        return tasks.submit(placement.teams(teams), INPUTS, work, Set.of(), false);
    }

    private <R> List<R> answers(int teams, Order.Work<Integer, R> work) {
        StandingTasks.Call<R> call = submit(teams, work);
        assertThat(call.await(LONG_ENOUGH)).isTrue();
        return call.answers();
    }
}
