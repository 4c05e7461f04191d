package org.quorumsgd.bench;

import java.nio.file.Path;
import java.util.List;
import org.quorumsgd.contender.Contender;

/** Seconds from typing {@code bin/quorum train} to the end of the first round; the amount is rounds of the run. */
public record StartToFirstRound(Launcher launcher, Path configuration) implements Contender {
    @Override
    public String description() {
        return "bin/quorum train " + configuration.getFileName() + ", a new JVM each time";
    }

    @Override
    public double run(int amount) {
        long begin = System.nanoTime();
        double[] seconds = {Double.NaN};
        new WholeCommand(launcher, "train", configuration).run(List.of("rounds=" + amount), line -> {
            if (line.startsWith("round 1/")) {
                seconds[0] = (System.nanoTime() - begin) * 1e-9;
            }
        });
        if (Double.isNaN(seconds[0])) {
            throw new IllegalStateException("no first round; see " + launcher.logs());
        }
        return seconds[0];
    }
}
