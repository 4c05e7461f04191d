package org.quorumsgd.ensemble;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalDouble;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.AgentReport;
import org.quorumsgd.agent.AgentRules;
import org.quorumsgd.agent.CommonSignal;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.Groups;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.agent.Split;
import org.quorumsgd.coupling.Judgement;
import org.quorumsgd.measure.Synchronization;
import org.quorumsgd.quorum.Merging;
import org.quorumsgd.rule.Tensor;
import org.quorumsgd.schedule.Pace;
import org.quorumsgd.schedule.Period;
import org.quorumsgd.schedule.Plateau;
import org.quorumsgd.schedule.RoundRule;
import org.quorumsgd.vector.ExactSum;
import org.quorumsgd.vector.SliceFunction;
import org.quorumsgd.vector.Vector;

/**
 * The driver's loop: sends the common signal to the agents, gathers them, moves the centre of mass and the quorum variable. The
 * same code drives every {@link Ensemble}, which is how a cluster gives the bits of the reference.
 *
 * <p>Each of several {@link Groups} has vectors of its own. The loop shows them joined, shape (groups n,), so the reported model is an
 * ensemble of the groups.
 */
public final class QuorumLoop implements TrainingLoop {
    private final Ensemble ensemble;
    private final AgentRules agentRules;
    private final QuorumRules rules;
    private final Period period;
    private final RoundRule rule;

    /** Empty while a round runs: the driver holds the agents once. */
    private List<AgentReport> reports;

    private Pace pace;
    private LoopState state;
    /** k^j of the round to come. */
    private double[] gains;

    /** The vectors of each group. */
    private List<CommonVectors> ofGroups;

    /** The same vectors, joined. */
    private CommonVectors common;

    /** Vectors of the store that someone else still needs. */
    private List<Vector> retained = List.of();

    private final ReportedModel reported;
    private @Nullable SliceFunction measures;
    private List<Tensor> tensors = List.of();

    private @Nullable Exchange last;
    private OptionalDouble usefulAgents = OptionalDouble.empty();

    /** Places the agents; q_0 is their centre. */
    public QuorumLoop(Ensemble ensemble, AgentRules agentRules, QuorumRules rules, int localSteps) {
        this(ensemble, agentRules, rules, Period.of(localSteps), null);
    }

    /** The same with rounds that differ. */
    public QuorumLoop(Ensemble ensemble, AgentRules agentRules, QuorumRules rules, Period period) {
        this(ensemble, agentRules, rules, period, null);
    }

    /** Goes on from a state with an ensemble whose agents start where they stood then. */
    public static QuorumLoop resume(
            Ensemble ensemble, AgentRules agentRules, QuorumRules rules, Period period, LoopState state) {
        return new QuorumLoop(ensemble, agentRules, rules, period, state);
    }

    private QuorumLoop(
            Ensemble ensemble, AgentRules agentRules, QuorumRules rules, Period period, @Nullable LoopState resumed) {
        this.ensemble = ensemble;
        this.agentRules = agentRules;
        this.rules = rules;
        this.period = period;
        this.rule = Objects.requireNonNullElse(rules.roundRule(), period);
        this.reports = ensemble.start();
        this.pace = resumed == null
                ? Pace.START
                : Objects.requireNonNullElse(resumed.pace(), new Pace(period.steps(resumed.rounds()), 0, 0, 0));
        AgentStandings standings = resumed == null && rules.judging().fromStart()
                ? AgentStandings.of(ensemble, rules.judging(), reports, step(), Stopwatch.NONE)
                : AgentStandings.still(resumed == null ? Judgement.NONE : resumed.judgement());
        this.gains = resumed == null || resumed.rule().gains().isEmpty()
                ? standings.gains(rules, reports.size(), step())
                : resumed.rule().gains().stream()
                        .mapToDouble(Double::doubleValue)
                        .toArray();
        CommonVectors atRest = Exchange.atRest(ensemble, rules, reports, gains);
        int dimension = ensemble.position(reports.get(0)).length();
        describe(List.of(new ParameterBlock("parameters", dimension, ParameterBlock.Kind.OTHER)));
        this.state = resumed == null
                ? new LoopState(
                        0,
                        atRest.quorum(),
                        atRest.average(),
                        1,
                        Collections.nCopies(reports.size(), Plateau.State.START),
                        standings.judgement())
                : resumed.in(ensemble.store());
        this.common = atRest.with(state.quorum(), state.average());
        this.ofGroups = common.split(rules.groups().count());
        this.reported = new ReportedModel(
                ensemble,
                rules.reporting(),
                new Reporting.Average(state.average(), state.averaged()),
                reports,
                rules.groups(),
                rules.merging());
    }

    /** One round; after a divergence there are no reports. */
    @Override
    public RoundRecord advance() {
        return advance(Stopwatch.NONE);
    }

    @Override
    public RoundRecord advance(Stopwatch evaluation) {
        keepBesideItsOwn(List.of()); // This exchange can reuse the room of what is no longer retained.

        // The rule decides the steps, the learning rates eta^i and the pull alpha.
        RoundStart start = RoundStart.of(
                agentRules, rules, period, rule.decide(rounds(), pace), state, step(), gains, this::statistics);

        // Each agent is pulled, x^i <- x^i - alpha (x^i - q), and takes its steps.
        stepAgents(start);
        AgentStandings standings = rules.judging().isDue(step(), start.endStep())
                ? AgentStandings.of(ensemble, rules.judging(), reports, start.endStep(), evaluation)
                : AgentStandings.still(state.judgement());
        double[] losses = reports.stream().mapToDouble(AgentReport::trainLoss).toArray();
        pace = rule.afterSteps(pace, rounds(), start.decided().steps(), losses);

        // Their mean xbar moves the quorum variable q.
        Exchange exchange = exchange(start, standings.gains(rules, reports.size(), start.endStep()));

        // The spread around xbar steers the next round.
        RoundRecord record = RoundRecord.of(start, reports, standings, exchange, common.centre());
        Synchronization measured = record.synchronization();
        pace = rule.afterExchange(
                pace, start.decided().steps(), measured.spread(), measured.centreNorm(), start.scheduledRate());
        carryOver(start, standings, exchange);
        return record;
    }

    private void stepAgents(RoundStart start) {
        CommonSignal signal = new CommonSignal(quorum(), common.velocity());
        reports = List.of();
        List<AgentReport> next = ensemble.round(start.plan(), signal);
        next.forEach(report -> DivergedException.refuse(rounds(), report));
        reports = next;
    }

    /** @param configured the gains of the next round */
    private Exchange exchange(RoundStart start, double[] configured) {
        int members = reports.size() / rules.groups().count();
        GroupRound.Shared shared = new GroupRound.Shared(
                ensemble.store(),
                tensors,
                rules,
                start.endStep(),
                rule.remaining(start.endStep()),
                period.exchangesBefore(rounds()),
                period.exchangesBefore(rounds() + 1),
                start.pull().strength() * members,
                start.lastRate(),
                rule.momentumShare(pace),
                start.decided().pull().orElse(1),
                state.averaged(),
                agentRules.compression().back(),
                measures);
        Exchange exchange = Exchange.of(ensemble, shared, reports, ofGroups, configured, state.rule());
        if (!exchange.isFinite()) {
            reports = List.of();
            throw new DivergedException("Diverged in round " + (rounds() + 1) + ": the quorum variable is not finite");
        }
        ofGroups = exchange.ofGroups();
        common = CommonVectors.join(ofGroups);
        return exchange;
    }

    /** Makes the state from which the next round begins. */
    private void carryOver(RoundStart start, AgentStandings standings, Exchange exchange) {
        last = exchange;
        gains = exchange.gains();
        usefulAgents = start.plan().fromQuorum() ? exchange.usefulAgents() : OptionalDouble.empty();
        keepBesideItsOwn(List.of());
        long averaged = rules.reporting().nextCount(state.averaged(), start.endStep());
        reported.next(new Reporting.Average(common.average(), averaged), reports);
        state = new LoopState(
                rounds() + 1,
                common.quorum(),
                common.average(),
                averaged,
                rules.learningRates().after(state.plateaus(), standings.validation()),
                standings.judgement(),
                rules.roundRule() == null ? null : pace,
                exchange.rule());
    }

    /** Tells the rule the model's tensors. Without this call, it sees one that has all parameters. */
    public void describe(List<ParameterBlock> blocks) {
        List<Tensor> all = new ArrayList<>();
        int begin = 0;
        for (ParameterBlock block : blocks) {
            Merging.Span span = new Merging.Span(begin, begin + block.length());
            all.add(new Tensor(
                    block.name(),
                    block.shape(),
                    begin,
                    span.end(),
                    rules.merging().embeddings().contains(span)));
            begin = span.end();
        }
        tensors = List.copyOf(all);
    }

    @Override
    public OptionalDouble usefulAgents() {
        return usefulAgents;
    }

    @Override
    public Map<String, Double> ruleNumbers() {
        return last == null ? Map.of() : last.ruleNumbers();
    }

    @Override
    public long plannedRounds(long atStart) {
        return rule.plannedRounds(state.rounds(), pace).orElse(atStart);
    }

    @Override
    public OptionalDouble nextPull() {
        RoundRule.Round round = rule.decide(state.rounds(), pace);
        return round.couplingRate().isPresent()
                ? OptionalDouble.of(RoundStart.pull(rules, round, gains, 0).strength())
                : round.pull();
    }

    @Override
    public OptionalDouble nextRateFactor() {
        return rule.steersRate()
                ? OptionalDouble.of(rule.decide(state.rounds(), pace).rateFactor())
                : OptionalDouble.empty();
    }

    /** Lets the following exchanges apply a function to the centre and the agents' positions, while they have them at hand; null for none. */
    public void measureInExchange(@Nullable SliceFunction function) {
        measures = function;
    }

    /** Returns the sums of that function for the first group in the last round, or none. */
    public List<ExactSum> measured() {
        return last == null ? List.of() : last.measured();
    }

    /** Keeps these vectors in the store until the next call, although the loop no longer needs them. */
    public void retain(List<Vector> vectors) {
        retained = List.copyOf(vectors);
    }

    /** Frees what else lies in the store. */
    void keepBesideItsOwn(List<Vector> others) {
        List<Vector> needed = new ArrayList<>(common.list());
        needed.addAll(retained);
        needed.addAll(others);
        ensemble.store().keepOnly(needed);
    }

    @Override
    public void stepScheduler(double value) {
        state = state.withPlateaus(rules.learningRates().scheduled(state.plateaus(), value));
    }

    /** Each agent's own. */
    List<Model> models() {
        return AgentStandings.models(ensemble, reports);
    }

    @Override
    public EvaluationSums evaluate(Split split) {
        return reported.on(split);
    }

    @Override
    public Model reported() {
        return reported.model();
    }

    @Override
    public int rounds() {
        return state.rounds();
    }

    @Override
    public long step() {
        return pace.step();
    }

    /** xbar, shape (n,). */
    public Vector centre() {
        return common.centre();
    }

    /** q, shape (n,), which the agents feel in the next round. */
    @Override
    public Vector quorum() {
        return state.quorum().quorum();
    }

    /** The mean of the agents' running statistics, shape (m,). */
    public Vector statistics() {
        return reported.statistics();
    }

    /** Does not hold the agents, which keep their states themselves. */
    @Override
    public LoopState state() {
        return state;
    }

    /** The agents' last reports, in agent order; none after a divergence. */
    public List<AgentReport> reports() {
        return reports;
    }
}
