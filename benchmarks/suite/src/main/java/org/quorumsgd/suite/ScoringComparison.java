package org.quorumsgd.suite;

import static org.quorumsgd.bench.Target.atLeast;

import java.util.List;
import java.util.function.Supplier;
import org.quorumsgd.bench.Comparison;
import org.quorumsgd.bench.Entrant;
import org.quorumsgd.bench.Launcher;
import org.quorumsgd.contender.Contender;

/** The job that applies a model to rows beside the bare forward pass. */
record ScoringComparison(Launcher launcher, boolean quick) {
    private static final String UNIT = "images/s";
    private static final int THREADS = 2;
    private static final List<String> SETTINGS = List.of("name=bench", "model.preset=boffi-cnn");

    Comparison of(int repetitions) {
        String master = "local[" + THREADS + "]";
        Supplier<Contender> score = () -> launcher.job("score", master, ContenderKind.SCORE.arguments(SETTINGS));
        List<String> arguments = ContenderKind.FORWARD_PASS.arguments(SETTINGS, "--threads", Integer.toString(THREADS));
        Supplier<Contender> forward = () -> launcher.job("forward pass", master, arguments);
        int amount = quick ? 4 : 20;
        Lineup lineup = new Lineup();
        Entrant job = lineup.enter(new Entrant("score, " + master, UNIT, amount, amount, score), null);
        Entrant bare = lineup.enter(
                new Entrant("forward pass, " + THREADS + " threads", UNIT, 2 * amount, 2 * amount, forward), null);
        lineup.ratio("score / forward pass", job, bare, atLeast(0.9));
        return lineup.as("score", "images to which a model is applied, 3 x 32 x 32, boffi-cnn", repetitions);
    }
}
