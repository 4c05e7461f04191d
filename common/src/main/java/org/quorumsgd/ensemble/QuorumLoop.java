package org.quorumsgd.ensemble;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.function.IntFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.AgentReport;
import org.quorumsgd.agent.AgentRules;
import org.quorumsgd.agent.CommonSignal;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.Groups;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.agent.RoundPlan;
import org.quorumsgd.agent.Split;
import org.quorumsgd.coupling.ElasticPull;
import org.quorumsgd.coupling.Judgement;
import org.quorumsgd.measure.CentreAndSpread;
import org.quorumsgd.measure.Synchronization;
import org.quorumsgd.measure.UpdateAlignment;
import org.quorumsgd.quorum.Merging;
import org.quorumsgd.quorum.QuorumState;
import org.quorumsgd.rule.CouplingRule;
import org.quorumsgd.rule.Tensor;
import org.quorumsgd.schedule.Pace;
import org.quorumsgd.schedule.Period;
import org.quorumsgd.schedule.Plateau;
import org.quorumsgd.schedule.ReduceOnPlateau;
import org.quorumsgd.schedule.RoundRule;
import org.quorumsgd.vector.ExactSum;
import org.quorumsgd.vector.HeapVector;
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

    private final int agents;
    private final Groups groups;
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
    private List<ExactSum> measured = List.of();
    private Map<String, Double> ruleNumbers = Map.of();
    private List<Tensor> tensors = List.of();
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
        this.agents = reports.size();
        this.groups = rules.groups();

        this.pace = resumed == null
                ? Pace.START
                : Objects.requireNonNullElse(resumed.pace(), new Pace(period.steps(resumed.rounds()), 0, 0, 0));
        Judgement judgement = resumed == null ? judgementAtStart() : resumed.judgement();
        this.gains = resumed == null || resumed.rule().gains().isEmpty()
                ? gainsAt(pace.step(), judgement)
                : resumed.rule().gains().stream()
                        .mapToDouble(Double::doubleValue)
                        .toArray();
        List<List<AgentReport>> members = groups.split(reports);
        CommonVectors atRest = CommonVectors.join(forEachGroup(group -> CommonVectors.of(ensemble.store()
                .map(
                        "centre at the start",
                        vectors(members.get(group)),
                        atRest(ofGroup(gains, group), rules.rule(), rules.reporting()))
                .vectors())));
        int dimension = vectors(reports).get(0).length();
        describe(List.of(new ParameterBlock("parameters", dimension, ParameterBlock.Kind.OTHER)));
        this.state = resumed == null
                ? new LoopState(
                        0,
                        atRest.quorum(),
                        atRest.average(),
                        1,
                        Collections.nCopies(agents, Plateau.State.START),
                        judgement)
                : resumed.in(ensemble.store());
        this.common = atRest.with(state.quorum(), state.average());
        this.ofGroups = common.split(groups.count());
        this.reported = new ReportedModel(
                ensemble,
                rules.reporting(),
                new Reporting.Average(state.average(), state.averaged()),
                reports,
                groups,
                rules.merging());
    }

    private static SliceFunction atRest(double[] gains, CouplingRule coupling, Reporting reporting) {
        return (begin, agents) -> {
            Vector centre = CentreAndSpread.of(agents.subList(0, gains.length)).centre();
            CommonVectors means = CommonVectors.means(centre, agents, gains);
            QuorumState quorum = coupling.start(means.weightedCentre());
            Vector average = reporting.sourceOf(quorum.quorum(), means.centre());
            return new SliceFunction.Result(means.with(quorum, average).list(), List.of());
        };
    }

    private Judgement judgementAtStart() {
        return rules.judging().fromStart() ? judgement(judgeAgents()) : Judgement.NONE;
    }

    /** One round; after a divergence there are no reports. */
    @Override
    public RoundRecord advance() {
        return advance(Stopwatch.NONE);
    }

    @Override
    public RoundRecord advance(Stopwatch evaluation) {
        keepBesideItsOwn(List.of()); // This exchange can reuse the room of what is no longer retained.

        RoundRule.Round round = rule.decide(state.rounds(), pace);
        List<Double> factors = rules.learningRates().factors(state.plateaus(), round.rateFactor());
        List<Double> learningRates = learningRates(factors);
        // One coupling step for all agents, or the pulls would not cancel in the centre (Boffi & Slotine 2020, sec.
        // 3.4).
        double commonRate = Collections.min(learningRates);
        boolean exchange = period.exchangesBefore(state.rounds());
        Pull pull = exchange ? pull(round, commonRate) : Pull.none(agents);
        boolean isWhole = round.couplingRate().isPresent() && ElasticPull.isWhole(pull.strength());
        RoundPlan plan = new RoundPlan(
                state.rounds(),
                round.steps(),
                isWhole ? 0 : pull.strength(),
                exchange ? commonRate * rules.velocityGain() : 0,
                factors,
                isWhole || (exchange && rules.rule().beginsAtQuorum()),
                round.isSteered() ? statistics() : null,
                rules.delay().of(step(), round.steps()));
        CommonSignal signal = new CommonSignal(quorum(), common.velocity());
        reports = List.of();
        List<AgentReport> next = ensemble.round(plan, signal);
        next.forEach(report -> DivergedException.refuse(state.rounds(), report));
        double lastRate = agentRules.learningRate().at(step() + plan.localSteps() - 1)
                * (factors.isEmpty() ? 1 : Collections.min(factors));
        return complete(round, plan.fromQuorum(), next, learningRates, pull, lastRate, evaluation);
    }

    private Pull pull(RoundRule.Round round, double rate) {
        return Pull.of(gains, round.couplingRate().orElse(rate), rate)
                .within(rules.betaLimit(), agents / groups.count());
    }

    private RoundRecord complete(
            RoundRule.Round round,
            boolean beganTogether,
            List<AgentReport> next,
            List<Double> learningRates,
            Pull pull,
            double lastRate,
            Stopwatch evaluation) {
        reports = next;
        int localSteps = round.steps();
        long nextStep = step() + localSteps;

        List<EvaluationSums> verdicts =
                rules.judging().isDue(step(), nextStep) ? evaluation.time(this::judgeAgents) : List.of();
        Judgement judgement = verdicts.isEmpty() ? state.judgement() : judgement(verdicts, nextStep);
        double[] configured = gainsAt(nextStep, judgement);
        pace = rule.afterSteps(
                pace,
                state.rounds(),
                localSteps,
                next.stream().mapToDouble(AgentReport::trainLoss).toArray());
        List<List<AgentReport>> members = groups.split(next);
        GroupRound.Shared shared = new GroupRound.Shared(
                ensemble.store(),
                tensors,
                rules,
                nextStep,
                period.exchangesBefore(state.rounds()),
                period.exchangesBefore(state.rounds() + 1),
                pull.strength() * members.get(0).size(),
                lastRate,
                rule.momentumShare(pace),
                round.pull().orElse(1));
        List<GroupRound> ended = forEachGroup(group -> new GroupRound(
                shared,
                members.get(group),
                vectors(members.get(group)),
                ofGroups.get(group),
                ofGroup(configured, group),
                state.rule().memory(group)));
        List<QuorumStep.Taken> taken = forEachGroup(group -> ended.get(group)
                .exchange(state.averaged(), agentRules.compression().back(), measures));
        if (!taken.stream().allMatch(group -> Double.isFinite(group.quorumNorm()))) {
            reports = List.of();
            throw new DivergedException(
                    "Diverged in round " + (state.rounds() + 1) + ": the quorum variable is not finite");
        }

        measured = taken.get(0).measured();
        ofGroups = taken.stream().map(QuorumStep.Taken::vectors).toList();
        common = CommonVectors.join(ofGroups);
        RoundRecord record = new RoundRecord(
                state.rounds(),
                nextStep,
                learningRates,
                Pull.mean(pull.gains()),
                Arrays.stream(pull.gains()).boxed().toList(),
                meanOf(next, AgentReport::trainLoss),
                meanOf(next, AgentReport::gradientNorm),
                Synchronization.within(
                        groups,
                        taken.stream().map(QuorumStep.Taken::synchronization).toList()),
                common.centre(),
                updateCosine(members, taken),
                next,
                verdicts,
                null);
        pace = rule.afterExchange(
                pace,
                localSteps,
                record.synchronization().spread(),
                record.synchronization().centreNorm(),
                (Collections.min(learningRates) + lastRate) / 2 / round.rateFactor());
        gains = inAgentOrder(ended.stream().map(GroupRound::decidedGains).toList());
        usefulAgents = beganTogether && groups.count() == 1 && taken.get(0).fromQuorum() > 0
                ? OptionalDouble.of(UpdateAlignment.usefulAgents(
                        agents, record.synchronization().spread(), taken.get(0).fromQuorum()))
                : OptionalDouble.empty();
        ruleNumbers = ended.get(0).reported();

        keepBesideItsOwn(List.of());
        long averaged = rules.reporting().nextCount(state.averaged(), nextStep);
        reported.next(new Reporting.Average(common.average(), averaged), next);
        state = new LoopState(
                state.rounds() + 1,
                common.quorum(),
                common.average(),
                averaged,
                plateaus(verdicts),
                judgement,
                rules.roundRule() == null ? null : pace,
                new RuleState(
                        ended.stream().allMatch(group -> group.memory().isEmpty())
                                ? List.of()
                                : ended.stream().map(GroupRound::memory).toList(),
                        Arrays.equals(gains, configured)
                                ? List.of()
                                : Arrays.stream(gains).boxed().toList()));
        return record;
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
        return ruleNumbers;
    }

    @Override
    public long plannedRounds(long atStart) {
        return rule.plannedRounds(state.rounds(), pace).orElse(atStart);
    }

    @Override
    public OptionalDouble nextPull() {
        RoundRule.Round round = rule.decide(state.rounds(), pace);
        return round.couplingRate().isPresent()
                ? OptionalDouble.of(pull(round, 0).strength())
                : round.pull();
    }

    @Override
    public OptionalDouble nextRateFactor() {
        return rule.steersRate()
                ? OptionalDouble.of(rule.decide(state.rounds(), pace).rateFactor())
                : OptionalDouble.empty();
    }

    /** Groups share nothing, so they are worked on in parallel. */
    private <T> List<T> forEachGroup(IntFunction<T> work) {
        IntStream indices = IntStream.range(0, groups.count());
        return (groups.count() > 1 ? indices.parallel() : indices)
                .mapToObj(work)
                .toList();
    }

    /** Returns the gains in agent order. Success counts within an agent's group. */
    private double[] gainsAt(long atStep, Judgement judgement) {
        return inAgentOrder(groups.split(judgement.measures()).stream()
                .map(measures ->
                        rules.gains().at(atStep, agents / groups.count(), new Judgement(judgement.step(), measures)))
                .toList());
    }

    private double[] inAgentOrder(List<double[]> each) {
        return IntStream.range(0, agents)
                .mapToDouble(agent -> each.get(agent % groups.count())[agent / groups.count()])
                .toArray();
    }

    private double[] ofGroup(double[] ofAgents, int group) {
        return IntStream.range(0, agents / groups.count())
                .mapToDouble(member -> ofAgents[member * groups.count() + group])
                .toArray();
    }

    /** Returns the mean over the groups. */
    private static double updateCosine(List<List<AgentReport>> members, List<QuorumStep.Taken> taken) {
        return Pull.mean(IntStream.range(0, taken.size())
                .mapToDouble(group -> UpdateAlignment.cosine(
                        members.get(group).stream()
                                .mapToDouble(AgentReport::updateNorm)
                                .toArray(),
                        taken.get(group).centreMove()))
                .toArray());
    }

    /** Lets the following exchanges apply a function to the centre and the agents' positions, while they have them at hand; null for none. */
    public void measureInExchange(@Nullable SliceFunction function) {
        measures = function;
    }

    /** Returns the sums of that function for the first group in the last round, or none. */
    public List<ExactSum> measured() {
        return measured;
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

    private List<Plateau.State> plateaus(List<EvaluationSums> verdicts) {
        Plateau plateau = rules.learningRates().plateau();
        if (plateau == null || verdicts.isEmpty()) {
            return state.plateaus();
        }
        List<Plateau.State> next = new ArrayList<>();
        for (int i = 0; i < verdicts.size(); i++) {
            next.add(plateau.next(state.plateaus().get(i), verdicts.get(i).meanLoss()));
        }
        return next;
    }

    @Override
    public void stepScheduler(double value) {
        ReduceOnPlateau scheduler = Objects.requireNonNull(rules.learningRates().scheduler(), "scheduler");
        state = state.withPlateaus(
                Collections.nCopies(agents, scheduler.next(state.plateaus().get(0), value)));
    }

    private List<Double> learningRates(List<Double> factors) {
        double common = agentRules.learningRate().at(step());
        return factors.isEmpty()
                ? Collections.nCopies(agents, common)
                : factors.stream().map(factor -> common * factor).toList();
    }

    /** Positions, then velocities. */
    private List<Vector> vectors(List<AgentReport> members) {
        List<Vector> vectors = new ArrayList<>(2 * members.size());
        members.forEach(report -> vectors.add(ensemble.position(report)));
        members.forEach(report -> vectors.add(ensemble.velocity(report)));
        return vectors;
    }

    /** Each agent's own. */
    List<Model> models() {
        return reports.stream()
                .map(report -> new Model(ensemble.position(report), HeapVector.owning(report.statistics())))
                .toList();
    }

    private List<EvaluationSums> judgeAgents() {
        return ModelEvaluation.of(
                ensemble, "evaluation of each agent on the validation split", Split.VALIDATION, models());
    }

    private Judgement judgement(List<EvaluationSums> verdicts) {
        return judgement(verdicts, step());
    }

    private Judgement judgement(List<EvaluationSums> verdicts, long atStep) {
        List<Double> measures = new ArrayList<>();
        for (int i = 0; i < verdicts.size(); i++) {
            measures.add(rules.judging().success().of(reports.get(i), verdicts.get(i)));
        }
        return new Judgement(atStep, measures);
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

    private static double meanOf(List<AgentReport> reports, ToDoubleFunction<AgentReport> measure) {
        double sum = 0;
        for (AgentReport report : reports) {
            sum += measure.applyAsDouble(report);
        }
        return sum / reports.size();
    }
}
