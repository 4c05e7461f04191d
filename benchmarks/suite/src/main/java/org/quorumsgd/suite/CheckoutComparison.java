package org.quorumsgd.suite;

import static org.quorumsgd.bench.Target.atLeast;
import static org.quorumsgd.bench.Target.atMost;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.bench.Comparison;
import org.quorumsgd.bench.Entrant;
import org.quorumsgd.bench.Launcher;
import org.quorumsgd.bench.Target;
import org.quorumsgd.bench.WholeTraining;
import org.quorumsgd.contender.Contender;

/** Whole commands of this checkout and of another, on the same configurations. The targets are for commit c02c7cc as the other. */
record CheckoutComparison(Launcher launcher, Path other) {
    private static final int RUNS = 48;
    private static final String LOCAL = "local[2]";

    private record Pair(String name, Entrant here, Entrant there) {}

    Comparison of(int repetitions, boolean quick) {
        Lineup lineup = new Lineup();
        pair(lineup, "quick start", launcher.configuration("digits.conf"), LOCAL, 1, atMost(15));
        if (!quick) {
            Path seeds = launcher.root().resolve("benchmarks/small-runs.conf");
            for (String master : List.of(LOCAL, "local-cluster[2,1,1024]")) {
                Pair batch = pair(lineup, RUNS + " runs on " + master, seeds, master, RUNS, null);
                lineup.ratio(batch.name + ", runs an hour / the other's", batch.there, batch.here, atLeast(8));
            }
            Pair fashion = pair(lineup, "Fashion-MNIST", launcher.configuration("fashion-mnist.conf"), LOCAL, 1, null);
            lineup.ratio(fashion.name + " / the other's", fashion.here, fashion.there, atMost(0.6));
        }
        return lineup.as("checkout", "from the command to the last file, beside " + other, repetitions);
    }

    private Pair pair(Lineup lineup, String name, Path file, String master, int runs, @Nullable Target seconds) {
        String command = runs == 1 ? "train" : "batch";
        WholeTraining here = new WholeTraining(launcher, command, file, master);
        WholeTraining there = new WholeTraining(launcher.in(other), command, file, master);
        int warmUp = lineup.entrants().isEmpty() ? 1 : 0; // the first command of a checkout may build it
        Entrant ours = lineup.enter(new Entrant(name, "s", warmUp, 1, () -> here), seconds);
        Entrant others = lineup.enter(new Entrant(name + ", the other", "s", warmUp, 1, () -> there), null);
        lineup.enter(new Entrant(name + ", same hash", "runs", 0, 1, () -> new SameBits(here, there)), atLeast(runs));
        return new Pair(name, ours, others);
    }

    private record SameBits(WholeTraining here, WholeTraining there) implements Contender {
        @Override
        public String description() {
            return "quorum_sha256 of both";
        }

        @Override
        public double run(int amount) {
            return (double) here.sameBitsAs(there);
        }
    }
}
