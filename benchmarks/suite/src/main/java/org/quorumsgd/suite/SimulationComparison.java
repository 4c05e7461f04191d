package org.quorumsgd.suite;

import static org.quorumsgd.bench.Target.atLeast;
import static org.quorumsgd.bench.Target.atMost;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.quorumsgd.bench.Comparison;
import org.quorumsgd.bench.Entrant;
import org.quorumsgd.bench.Launcher;
import org.quorumsgd.bench.WholeSimulation;
import org.quorumsgd.contender.Contender;

/** The paper's first figure: our loops in one thread and in two, NumPy's in one, a Spark job, the whole command. */
record SimulationComparison(Launcher launcher, boolean quick) {
    private static final String UNIT = "million updates/s";
    /** As conf/paper/fig-1.conf; the other keys have its values by default. */
    private static final List<String> FIGURE_1 = List.of(
            "name=fig-1",
            "agents=50",
            "algorithm=qsgd",
            "simulation.gains=[0, 1, 3, 10, 30, 80]",
            "simulation.steps=4000");
    /** Simulations of each of six gains, of 50 agents and 4,000 steps, that are a little over 1e9 updates. */
    private static final int FOR_A_BILLION = 834;

    Comparison of(int repetitions) {
        Lineup lineup = new Lineup();
        Entrant one = lineup.enter(ours("simulation, 1 thread", 1), null);
        Supplier<Contender> python = () -> launcher.numpy("simulation, NumPy");
        Entrant numpy = lineup.enter(new Entrant("simulation, NumPy, 1 thread", UNIT, 1, quick ? 1 : 4, python), null);
        Entrant two = lineup.enter(ours("simulation, 2 threads", 2), null);
        lineup.ratio("simulation / NumPy, 1 thread each", one, numpy, atLeast(5));
        lineup.ratio("simulation, 2 threads / 1 thread", two, one, atLeast(1.8));
        lineup.enter(new Entrant("1e9 updates in a Spark job, local[2]", "s", 4, 1, this::job), atMost(1.5));
        lineup.enter(whole("bin/quorum simulate fig-1.conf from the command on", WholeSimulation.Since.COMMAND), null);
        lineup.enter(whole("the same from Spark's start on", WholeSimulation.Since.RUN), atMost(10));
        return lineup.as("simulation", "updates of agents in the paper's first figure, single precision", repetitions);
    }

    private Entrant whole(String name, WholeSimulation.Since since) {
        Path figure = launcher.configuration("paper/fig-1.conf");
        return new Entrant(name, "s", 0, 1, () -> new WholeSimulation(launcher, figure, since));
    }

    private Entrant ours(String name, int threads) {
        List<String> arguments = ContenderKind.SIMULATIONS.arguments(FIGURE_1, "--threads", Integer.toString(threads));
        return new Entrant(name, UNIT, 60, quick ? 10 : 30, () -> launcher.withVectors(name, "local[1]", arguments));
    }

    private Contender job() {
        List<String> settings = new ArrayList<>(FIGURE_1);
        settings.add("simulation.simulations=" + FOR_A_BILLION);
        return launcher.withVectors("simulation job", "local[2]", ContenderKind.SIMULATION_JOB.arguments(settings));
    }
}
