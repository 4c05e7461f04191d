package org.quorumsgd.report;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.quorumsgd.algorithm.Stability;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.LossName;
import org.quorumsgd.config.ProblemName;
import org.quorumsgd.run.CurvesTable;
import org.quorumsgd.run.Forecast;

/** How near runs are to the limit of stability, as {@link Stability#ratio} gives it. It reads the files of a run that has ended only once. */
final class StabilityRatios {
    private final Map<String, List<Double>> known = new HashMap<>();

    /** Returns one ratio for a training, and one for each gain of a simulation. It is empty if the files cannot be read. */
    List<Double> of(RunResult run) {
        return run.end() == null
                ? List.of()
                : known.computeIfAbsent(run.directory().path(), any -> read(run));
    }

    private static List<Double> read(RunResult run) {
        try {
            return RunFiles.readAll(List.of(run.directory()), (files, facts) -> {
                        Configuration given = ConfigurationLoader.fromRecord(
                                facts.manifest().configuration(), RunFiles.MANIFEST, List.of());
                        return run.ends().isEmpty() ? List.of(ofTraining(given, files)) : ofGains(given, run);
                    })
                    .get(0);
        } catch (InvalidInputException e) { // a later release may have written it
            return List.of();
        }
    }

    private static double ofTraining(Configuration given, RunFiles files) {
        Forecast forecast = files.forecast();
        if (given.value(Keys.PROBLEM) != ProblemName.QUADRATIC) {
            // A network leaves the curvature of its start, so only the limit of a flat loss is sure to hold.
            return new Stability(given, 0).ratio();
        }
        double ratio = new Stability(given, given.value(Keys.QUADRATIC_CURVATURE)).ratio();
        return forecast == null || forecast.outerLearningRate() == null || forecast.outerLearningRateLimit() == null
                ? ratio
                : Math.max(
                        Double.isNaN(ratio) ? 0 : ratio,
                        forecast.outerLearningRate() / forecast.outerLearningRateLimit());
    }

    private static List<Double> ofGains(Configuration given, RunResult run) {
        double curvature =
                given.value(Keys.SIMULATION_LOSS) == LossName.QUADRATIC ? given.value(Keys.SIMULATION_CURVATURE) : 0;
        return run.ends().stream()
                .map(end -> new Stability(given.simulatedAt(end.number(CurvesTable.GAIN)), curvature).ratio())
                .toList();
    }
}
