package org.quorumsgd.bench;

import java.nio.file.Path;
import java.util.List;
import org.quorumsgd.contender.Contender;

/** Seconds of a whole {@code bin/quorum simulate}, to its last file. The amount is how often, one after another. */
public record WholeSimulation(Launcher launcher, Path configuration, Since since) implements Contender {
    /** Where the time begins. */
    public enum Since {
        /** The command is typed. */
        COMMAND,
        /** Spark has started and the run's directory is made. */
        RUN
    }

    @Override
    public String description() {
        return "bin/quorum simulate " + configuration.getFileName() + ", a new JVM each time";
    }

    @Override
    public double run(int amount) {
        double sum = 0;
        for (int i = 0; i < amount; i++) {
            sum += seconds();
        }
        return sum / amount;
    }

    private double seconds() {
        long[] begin = {System.nanoTime()};
        new WholeCommand(launcher, "simulate", configuration).run(List.of(), line -> {
            if (since == Since.RUN && line.startsWith("Run directory ")) {
                begin[0] = System.nanoTime();
            }
        });
        return (System.nanoTime() - begin[0]) * 1e-9;
    }
}
