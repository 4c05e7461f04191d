package org.quorumsgd.ensemble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.quorumsgd.agent.AgentRules;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.Groups;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.coupling.EqualGains;
import org.quorumsgd.coupling.Gains;
import org.quorumsgd.coupling.SuccessGains;
import org.quorumsgd.optimise.Nesterov;
import org.quorumsgd.problem.NoisyQuadratic;
import org.quorumsgd.quorum.InstantMean;
import org.quorumsgd.quorum.LowPassFilter;
import org.quorumsgd.quorum.OuterAdam;
import org.quorumsgd.quorum.OuterMomentum;
import org.quorumsgd.quorum.QuorumDynamics;
import org.quorumsgd.quorum.SaturatingFilter;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.schedule.ConstantSchedule;

/** Each group goes, bit for bit, the way that its agents would go in a run of their own. */
final class GroupsTest {
    private static final int GROUPS = 3;
    private static final int SIZE = 2;
    private static final int DIMENSION = 5;
    private static final Problem PROBLEM = new NoisyQuadratic(new RandomStreams(7), DIMENSION, 1, 1, 1, 2, -0.7);
    private static final AgentRules AGENT = new AgentRules(new Nesterov(0.5), new ConstantSchedule(0.05));

    static Stream<Arguments> algorithms() {
        Gains none = new EqualGains(new ConstantSchedule(0));
        Gains equal = new EqualGains(new ConstantSchedule(2));
        Stream<Arguments> outer = Arrays.stream(OuterMomentum.Form.values())
                .map(form -> Arguments.of(none, 0, new OuterMomentum(0.7, 0.9, form)));
        return Stream.concat(
                outer,
                Stream.of(
                        Arguments.of(none, 0, new InstantMean()),
                        Arguments.of(none, 0, new OuterMomentum(1, 0, OuterMomentum.Form.HEAVY_BALL)),
                        Arguments.of(none, 0, new OuterAdam(0.1, 0.9, 0.99, 1e-8)),
                        Arguments.of(equal, 1, new InstantMean()),
                        Arguments.of(equal, 0, new LowPassFilter()),
                        Arguments.of(equal, 0, new SaturatingFilter(0.01)),
                        Arguments.of(new SuccessGains(new ConstantSchedule(2), 1), 0, new InstantMean())));
    }

    @ParameterizedTest
    @MethodSource("algorithms")
    void groupsDoNotFeelEachOther(Gains gains, double velocityGain, QuorumDynamics dynamics) {
        Groups groups = new Groups(GROUPS);
        Problem problem = groups.withSharedStarts(PROBLEM);
        QuorumLoop together = Runs.loop(problem, GROUPS * SIZE, AGENT, rules(gains, velocityGain, dynamics, groups), 3);
        RoundRecord last = sixRounds(together);

        List<Model> members = together.reported().members(DIMENSION);
        assertThat(members).hasSize(GROUPS).doesNotHaveDuplicates();
        double spread = 0;
        for (int group = 0; group < GROUPS; group++) {
            QuorumLoop alone =
                    Runs.loop(new OneGroup(group), SIZE, AGENT, rules(gains, velocityGain, dynamics, Groups.ONE), 3);
            RoundRecord own = sixRounds(alone);
            assertThat(members.get(group).parameters())
                    .isEqualTo(alone.reported().parameters());
            assertThat(groups.split(last.synchronization().distances()).get(group))
                    .isEqualTo(own.synchronization().distances());
            spread += own.synchronization().spread() / GROUPS;
        }
        assertThat(last.synchronization().spread()).isCloseTo(spread, within(1e-12));
    }

    private static QuorumRules rules(Gains gains, double velocityGain, QuorumDynamics dynamics, Groups groups) {
        Judging judging = new Judging(3, true, (report, validation) -> report.position()[0]);
        return new QuorumRules(
                gains, velocityGain, 1, dynamics, AgentLearningRates.SAME, judging, Reporting.QUORUM, groups);
    }

    private static RoundRecord sixRounds(QuorumLoop loop) {
        IntStream.range(0, 5).forEach(round -> loop.advance());
        return loop.advance();
    }

    /** The agents of one group, numbered from 0, at the group's start. */
    private record OneGroup(int group) implements Problem {
        @Override
        public int dimension() {
            return DIMENSION;
        }

        @Override
        public List<ParameterBlock> blocks() {
            return PROBLEM.blocks();
        }

        @Override
        public AgentState start(int agent) {
            AgentState start = PROBLEM.start(group);
            return new AgentState(agent, 0, start.position(), start.velocity(), start.statistics());
        }

        @Override
        public Objective open(int agent) {
            return PROBLEM.open(agent * GROUPS + group);
        }
    }
}
