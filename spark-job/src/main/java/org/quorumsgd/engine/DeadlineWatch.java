package org.quorumsgd.engine;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.spark.api.java.JavaSparkContext;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.AgentReport;
import org.quorumsgd.config.DeadlineAction;
import org.quorumsgd.ensemble.RoundDeadline;
import org.quorumsgd.event.AgentsLate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for the agents of a run. Past the deadline it says who is late, in the log and to Spark's listener bus, and does what the
 * rule says. In a round that is in time it costs one timed wait.
 */
public final class DeadlineWatch {
    private static final Logger LOG = LoggerFactory.getLogger(DeadlineWatch.class);

    /** No number of reports is enough: all that were asked have to report. */
    public static final int ALL = Integer.MAX_VALUE;

    /** Past the deadline, between two looks at how many reports have come. */
    private static final double LOOK_SECONDS = 0.05;

    private final Consumer<AgentsLate> told;
    /** Gives an executor up for a new one; null where the agents live in this JVM. */
    private final @Nullable Consumer<String> replace;

    private final String runId;
    private final DeadlineRule rule;
    private final RoundDeadline deadline;
    private final List<String> hosts;
    /** Works past their deadline that nobody waits for. */
    private final Set<AgentAnswers<AgentReport>> overdue = new HashSet<>();

    private long round;
    private boolean someoneIsLate;

    /** Of agents that live in tasks. */
    public DeadlineWatch(JavaSparkContext context, String runId, DeadlineRule rule, int agents) {
        this(
                event -> context.sc().listenerBus().post(event),
                context.isLocal() ? null : context.sc()::killAndReplaceExecutor,
                runId,
                rule,
                agents);
    }

    /**
     * Of agents that live in this JVM.
     *
     * @param told of those that are late, and when nobody is any more
     */
    public DeadlineWatch(Consumer<AgentsLate> told, String runId, DeadlineRule rule, int agents) {
        this(told, null, runId, rule, agents);
    }

    private DeadlineWatch(
            Consumer<AgentsLate> told,
            @Nullable Consumer<String> replace,
            String runId,
            DeadlineRule rule,
            int agents) {
        this.told = told;
        this.replace = replace;
        this.runId = runId;
        this.rule = rule;
        this.deadline = rule.deadline();
        this.hosts = new ArrayList<>(Collections.nCopies(agents, ""));
    }

    /**
     * Waits until every agent has answered something that is not a round.
     *
     * @param what it is, in words
     */
    public <R> List<R> answers(String what, AgentAnswers<R> job) {
        await(what, job);
        return job.answers();
    }

    /** Waits until every agent is done with something that is not a round. */
    public void await(String what, AgentWork work) {
        await(what, work, System.nanoTime(), deadline.longSeconds(), ALL);
        nobodyIsLate();
    }

    /**
     * Waits for what one agent does in its own time, which runs from when the work was handed out. In the first round agents load
     * data and model, and get the long limit.
     *
     * @param number of the round in which it was handed out, as in {@code rounds.csv}
     */
    void work(long number, String what, AgentAnswers<AgentReport> job) {
        round = number;
        await(what, job, job.submitted(), workSeconds(number), ALL);
        overdue.remove(job);
        if (overdue.isEmpty()) {
            nobodyIsLate();
        }
    }

    /**
     * Looks at such a work while others come first. Past its deadline it does what the rule says, and once more after each long
     * limit where it gives executors up.
     *
     * @param actAfter seconds since it was handed out before which nothing is done
     * @return the same for the next look
     */
    double look(long number, String what, AgentAnswers<AgentReport> job, double actAfter) {
        double seconds = secondsSince(job.submitted());
        if (seconds < Math.max(actAfter, workSeconds(number))) {
            return actAfter;
        }
        round = number;
        overdue.add(job);
        act(what, job, job.submitted());
        return rule.action() == DeadlineAction.SPECULATE ? seconds + deadline.longSeconds() : Double.POSITIVE_INFINITY;
    }

    private double workSeconds(long number) {
        return number > 1 ? deadline.seconds() : deadline.longSeconds();
    }

    /** Remembers where such a work was done and how long it took. */
    void worked(long number, AgentReport report, AgentAnswers<AgentReport> job) {
        hosts.set(report.agent(), report.place().host());
        if (number > 1) {
            deadline.completed(job.seconds());
        }
    }

    /**
     * Waits for the reports of a round; past the deadline only until there are enough.
     *
     * @param number as in {@code rounds.csv}
     * @param enough how many reports are; {@link #ALL}
     * @return whether all that were asked have reported
     */
    public boolean round(long number, AgentWork job, int enough) {
        round = number;
        long begin = System.nanoTime();
        boolean complete = await("round " + number, job, begin, deadline.seconds(), enough);
        deadline.completed(secondsSince(begin));
        return complete;
    }

    /** Remembers where the agents are. */
    public void seen(List<AgentReport> reports) {
        reports.forEach(report -> hosts.set(report.agent(), report.place().host()));
    }

    public void nobodyIsLate() {
        if (someoneIsLate) {
            someoneIsLate = false;
            LOG.info("{}: after round {} no agent is late any more", runId, round);
            told.accept(new AgentsLate(runId, round, 0, deadline.usualSeconds(), List.of()));
        }
    }

    /** @param begin when the agents were asked */
    private boolean await(String what, AgentWork work, long begin, double limit, int enough) {
        if (work.await(Math.max(0, limit - secondsSince(begin)))) {
            return true;
        }
        act(what, work, begin);
        double actAgain = secondsSince(begin) + deadline.longSeconds();
        while (work.answered() < enough) {
            if (work.await(LOOK_SECONDS)) {
                return true;
            }
            if (rule.action() == DeadlineAction.SPECULATE && secondsSince(begin) > actAgain) {
                act(what, work, begin);
                actAgain = secondsSince(begin) + deadline.longSeconds();
            }
        }
        return false;
    }

    private void act(String what, AgentWork work, long begin) {
        List<AgentsLate.Agent> late =
                work.late(hosts).stream().map(this::withStall).toList();
        if (late.isEmpty()) {
            return; // the last one has just come
        }
        AgentsLate event = new AgentsLate(runId, round, secondsSince(begin), deadline.usualSeconds(), late);
        someoneIsLate = true;
        Consumer<String> giveUp = replace;
        Set<String> givenUp = giveUp != null && rule.action() == DeadlineAction.SPECULATE ? hopeless(event) : Set.of();
        LOG.warn(
                "{}: {} has passed its deadline: {}{}",
                runId,
                what,
                event.sentence(),
                givenUp.isEmpty() ? "" : "; giving up executors " + givenUp);
        told.accept(event);
        if (giveUp != null) {
            givenUp.forEach(giveUp);
        }
    }

    private AgentsLate.Agent withStall(AgentsLate.Agent late) {
        return WorkerNotes.stall(runId, late.agent())
                .map(stall ->
                        new AgentsLate.Agent(late.agent(), late.host(), late.executor(), late.stage() + "; " + stall))
                .orElse(late);
    }

    /** The executors of late agents; one that has only just come and loads gets as much time as at the beginning of the run. */
    private Set<String> hopeless(AgentsLate event) {
        Set<String> executors = new TreeSet<>();
        for (AgentsLate.Agent agent : Objects.requireNonNullElse(event.agents(), List.<AgentsLate.Agent>of())) {
            boolean loads = agent.stage().startsWith(LateAgents.LOADING) && event.seconds() < deadline.longSeconds();
            if (!agent.executor().isEmpty() && !loads) {
                executors.add(agent.executor());
            }
        }
        return executors;
    }

    private static double secondsSince(long nanoTime) {
        return (System.nanoTime() - nanoTime) * 1e-9;
    }
}
