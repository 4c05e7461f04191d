package org.quorumsgd.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongToDoubleFunction;
import org.junit.jupiter.api.Test;
import org.quorumsgd.schedule.Steering.State;

final class SteeringTest {
    private final List<State> states = new ArrayList<>();

    /** Returns the rounds' lengths for two agents whose mean loss is a function of the round. */
    private List<Integer> lengths(Steering steering, LongToDoubleFunction loss) {
        List<Integer> lengths = new ArrayList<>();
        State state = State.START;
        for (long step = 0, round = 0; round < steering.rounds(round, step, state); round++) {
            int length = steering.next(round, step, state);
            double mean = loss.applyAsDouble(round);
            state = steering.after(state, round, new double[] {mean - 0.01, mean + 0.01});
            step += length;
            lengths.add(length);
            states.add(state);
        }
        return lengths;
    }

    @Test
    void roundsGrowWhileTheLossImprovesAndTheMomentumBeginsLate() {
        Steering steering = new Steering(75, 10, 2);
        assertThat(lengths(steering, round -> -round)).containsExactly(2, 3, 4, 5, 7, 10, 10, 10, 10, 10, 4);
        assertThat(steering.rounds(0, 0, State.START)).isEqualTo(11);
        assertThat(states.subList(0, 5)).extracting(State::momentumShare).containsExactly(0.0, 0.0, 0.0, 0.15, 0.3);
        assertThat(states.get(10).momentumShare()).isOne();
    }

    @Test
    void aSetbackHalvesTheRoundAndClearsTheMomentumButNoiseOnlyHoldsIt() {
        assertThat(lengths(new Steering(60, 10, 2), round -> round == 6 ? 0 : round == 7 ? -3.99 : -round))
                .startsWith(2, 3, 4, 5, 7, 10, 10, 5, 5, 6);
        assertThat(states.get(6).momentumShare()).isZero();
    }

    @Test
    void anyRunTakesExactlyItsStepsWithinItsBudgetOfRounds() {
        SplittableRandom random = new SplittableRandom(1);
        for (int run = 0; run < 200; run++) {
            long steps = random.nextLong(1, 5000);
            int longest = random.nextInt(10, 80);
            Steering steering = new Steering(steps, longest, 2);
            List<Integer> lengths = lengths(steering, round -> round * random.nextGaussian());
            assertThat(lengths.stream().mapToLong(length -> length).sum()).isEqualTo(steps);
            assertThat(lengths).allMatch(length -> length >= 1 && length <= longest);
            assertThat((long) lengths.size())
                    .isBetween(steering.rounds(0, 0, State.START), Math.max(100, (steps + 9) / 10));
        }
    }

    @Test
    void aPlateauAtMostDoublesTheRoundsOfALongRun() {
        SplittableRandom random = new SplittableRandom(1);
        LongToDoubleFunction plateau = round -> 0.1 * random.nextGaussian();

        assertThat(lengths(new Steering(10_000, 100, 2), plateau)).hasSize(1000);
        assertThat(lengths(new Steering(10_000, 100, 2).withFewRounds(), plateau))
                .hasSize(200);
        assertThat(new Steering(1000, 29, 2).withFewRounds()).isEqualTo(new Steering(1000, 29, 2));
    }

    @Test
    void theRoundsOfOneAgentHaveTheWholePeriod() {
        assertThat(lengths(new Steering(25, 10, 1), round -> round)).containsExactly(10, 10, 5);
    }
}
