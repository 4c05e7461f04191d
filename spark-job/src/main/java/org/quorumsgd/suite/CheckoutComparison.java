package org.quorumsgd.suite;

import static org.quorumsgd.bench.Target.atLeast;
import static org.quorumsgd.bench.Target.atMost;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.bench.Claim;
import org.quorumsgd.bench.Comparison;
import org.quorumsgd.bench.Entrant;
import org.quorumsgd.bench.Launcher;
import org.quorumsgd.bench.Target;
import org.quorumsgd.bench.WholeTraining;
import org.quorumsgd.contender.Contender;

/** Whole commands of this checkout and of another, on the same configurations. The targets are for commit c02c7cc as the other. */
final class CheckoutComparison {
    private static final int RUNS = 48;
    private static final String LOCAL = "local[2]";

    private final Launcher launcher;
    private final Path other;
    private final List<Entrant> entrants = new ArrayList<>();
    private final List<Claim> claims = new ArrayList<>();

    private record Pair(String name, Entrant here, Entrant there) {}

    CheckoutComparison(Launcher launcher, Path other) {
        this.launcher = launcher;
        this.other = other;
    }

    Comparison of(int repetitions, boolean quick) {
        pair("quick start", launcher.configuration("digits.conf"), LOCAL, 1, atMost(15));
        if (!quick) {
            Path seeds = launcher.root().resolve("benchmarks/small-runs.conf");
            for (String master : List.of(LOCAL, "local-cluster[2,1,1024]")) {
                Pair batch = pair(RUNS + " runs on " + master, seeds, master, RUNS, null);
                claims.add(
                        Claim.ratio(batch.name + ", runs an hour / the other's", batch.there, batch.here, atLeast(8)));
            }
            Pair fashion = pair("Fashion-MNIST", launcher.configuration("fashion-mnist.conf"), LOCAL, 1, null);
            claims.add(Claim.ratio(fashion.name + " / the other's", fashion.here, fashion.there, atMost(0.6)));
        }
        return new Comparison(
                "checkout", "from the command to the last file, beside " + other, repetitions, entrants, claims);
    }

    private Pair pair(String name, Path file, String master, int runs, @Nullable Target seconds) {
        String command = runs == 1 ? "train" : "batch";
        WholeTraining here = new WholeTraining(launcher, command, file, master);
        WholeTraining there = new WholeTraining(launcher.in(other), command, file, master);
        int warmUp = entrants.isEmpty() ? 1 : 0; // the first command of a checkout may build it
        Pair pair = new Pair(
                name,
                new Entrant(name, "s", warmUp, 1, () -> here),
                new Entrant(name + ", the other", "s", warmUp, 1, () -> there));
        Entrant same = new Entrant(name + ", same hash", "runs", 0, 1, () -> new SameBits(here, there));
        entrants.addAll(List.of(pair.here, pair.there, same));
        claims.addAll(List.of(Claim.of(pair.here, seconds), Claim.of(pair.there, null), Claim.of(same, atLeast(runs))));
        return pair;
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
