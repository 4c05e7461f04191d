package org.quorumsgd.ensemble;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.stream.IntStream;
import org.quorumsgd.agent.AgentReport;
import org.quorumsgd.agent.Groups;
import org.quorumsgd.measure.CentreAndSpread;
import org.quorumsgd.measure.Synchronization;
import org.quorumsgd.measure.UpdateAlignment;
import org.quorumsgd.quorum.QuorumState;
import org.quorumsgd.rule.CouplingRule;
import org.quorumsgd.vector.ExactSum;
import org.quorumsgd.vector.SliceFunction;
import org.quorumsgd.vector.Vector;

/**
 * The exchange that ends a round: each group's mean and quorum variable, and what has been measured on the way. It holds no agent's vector.
 *
 * @param gains k^j of the round to come, in agent order
 * @param rule what the coupling rule carries into that round
 * @param ruleNumbers what it has reported for the first group
 * @param updateCosine the mean over the groups
 */
@SuppressWarnings("ArrayRecordComponent") // no one compares exchanges
record Exchange(
        List<QuorumStep.Taken> taken,
        double[] gains,
        RuleState rule,
        Map<String, Double> ruleNumbers,
        double updateCosine) {

    /** Returns the vectors before the first round, in which q_0 follows from the agents' centre. */
    static CommonVectors atRest(Ensemble ensemble, QuorumRules rules, List<AgentReport> reports, double[] gains) {
        Groups groups = rules.groups();
        List<List<AgentReport>> members = groups.split(reports);
        return CommonVectors.join(groups.each(group -> CommonVectors.of(ensemble.store()
                .map(
                        "centre at the start",
                        vectors(ensemble, members.get(group)),
                        centring(groups.part(gains, group), rules.rule(), rules.reporting()))
                .vectors())));
    }

    private static SliceFunction centring(double[] gains, CouplingRule coupling, Reporting reporting) {
        return (begin, agents) -> {
            List<Vector> positions = agents.subList(0, gains.length);
            Vector first = positions.get(0);
            boolean isCommon = positions.size() > 1 && positions.stream().allMatch(each -> each == first);
            Vector centre = isCommon ? first : CentreAndSpread.of(positions).centre();
            CommonVectors means = CommonVectors.means(centre, agents, gains);
            QuorumState quorum = coupling.start(means.weightedCentre());
            Vector average = reporting.sourceOf(quorum.quorum(), means.centre());
            return new SliceFunction.Result(means.with(quorum, average).list(), List.of());
        };
    }

    /**
     * Shows the round to the rule, and moves the vectors of every group.
     *
     * @param before those of each group
     * @param configured the gains of the round to come, unless the rule changes them
     */
    static Exchange of(
            Ensemble ensemble,
            GroupRound.Shared shared,
            List<AgentReport> reports,
            List<CommonVectors> before,
            double[] configured,
            RuleState earlier) {
        Groups groups = shared.rules().groups();
        List<List<AgentReport>> members = groups.split(reports);
        List<GroupRound> rounds = groups.each(group -> new GroupRound(
                shared,
                members.get(group),
                vectors(ensemble, members.get(group)),
                before.get(group),
                groups.part(configured, group),
                earlier.memory(group)));
        List<QuorumStep.Taken> taken = groups.each(group -> rounds.get(group).exchange());
        double[] gains =
                groups.mergeParts(rounds.stream().map(GroupRound::decidedGains).toList());
        RuleState rule = new RuleState(
                rounds.stream().allMatch(group -> group.memory().isEmpty())
                        ? List.of()
                        : rounds.stream().map(GroupRound::memory).toList(),
                Arrays.equals(gains, configured)
                        ? List.of()
                        : Arrays.stream(gains).boxed().toList());
        return new Exchange(taken, gains, rule, rounds.get(0).reported(), updateCosine(members, taken));
    }

    /** Returns the positions, and then the velocities. */
    private static List<Vector> vectors(Ensemble ensemble, List<AgentReport> members) {
        List<Vector> vectors = new ArrayList<>(2 * members.size());
        members.forEach(report -> vectors.add(ensemble.position(report)));
        members.forEach(report -> vectors.add(ensemble.velocity(report)));
        return vectors;
    }

    private static double updateCosine(List<List<AgentReport>> members, List<QuorumStep.Taken> taken) {
        return Pull.mean(IntStream.range(0, taken.size())
                .mapToDouble(group -> UpdateAlignment.cosine(
                        members.get(group).stream()
                                .mapToDouble(AgentReport::updateNorm)
                                .toArray(),
                        taken.get(group).centreMove()))
                .toArray());
    }

    boolean isFinite() {
        return taken.stream().allMatch(group -> Double.isFinite(group.quorumNorm()));
    }

    List<CommonVectors> ofGroups() {
        return taken.stream().map(QuorumStep.Taken::vectors).toList();
    }

    Synchronization synchronization() {
        return Synchronization.within(
                new Groups(taken.size()),
                taken.stream().map(QuorumStep.Taken::synchronization).toList());
    }

    /** Returns the sums of {@link QuorumLoop#measureInExchange} for the first group. */
    List<ExactSum> measured() {
        return taken.get(0).measured();
    }

    /** Is meaningful only if the agents have begun the round at one point. */
    OptionalDouble usefulAgents() {
        double fromQuorum = taken.get(0).fromQuorum();
        return taken.size() == 1 && fromQuorum > 0
                ? OptionalDouble.of(UpdateAlignment.usefulAgents(
                        gains.length, synchronization().spread(), fromQuorum))
                : OptionalDouble.empty();
    }
}
