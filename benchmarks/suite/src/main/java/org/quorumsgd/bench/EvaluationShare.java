package org.quorumsgd.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.quorumsgd.contender.Contender;
import org.quorumsgd.run.Summary;

/** The share of a run's wall time that goes into judging models and probing gradients. The amount is epochs. */
public record EvaluationShare(Launcher launcher, Path configuration) implements Contender {
    @Override
    public String description() {
        return "bin/quorum train " + configuration.getFileName();
    }

    @Override
    public double run(int amount) {
        Path summary = new WholeCommand(launcher, "train", configuration)
                .run(List.of("epochs=" + amount), line -> {})
                .resolve("summary.json");
        try {
            return Objects.requireNonNull(
                    Summary.fromJson(summary.toString(), Files.readAllBytes(summary))
                            .evaluationFraction(),
                    summary::toString);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
