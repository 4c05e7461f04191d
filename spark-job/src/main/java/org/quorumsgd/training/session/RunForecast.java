package org.quorumsgd.training.session;

import java.io.IOException;
import java.util.Optional;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.ensemble.CurvatureEstimate;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.run.Forecast;
import org.quorumsgd.store.RunDirectory;
import org.quorumsgd.training.experiment.Experiment;
import org.quorumsgd.training.experiment.Forecasts;
import org.quorumsgd.training.preflight.MemoryNeeds;
import org.quorumsgd.vector.VectorStore;

/** Measures the curvature where the agents start, and records and prints what the theory forecasts from it. */
record RunForecast(Experiment experiment, RunDirectory directory, RunEvents events, RunConsole console) {
    /** A resumed run only posts its recorded forecast. */
    void tell(Exchange exchange) throws IOException {
        Configuration configuration = experiment.configuration();
        int steps = configuration.value(Keys.THEORY_LANCZOS_STEPS);
        if (exchange.loop().rounds() > 0) {
            directory.forecast().ifPresent(events::forecast);
            return;
        }
        if (steps == 0) {
            return;
        }
        if (exchange.store() != VectorStore.HEAP && !MemoryNeeds.driverHoldsAllAgents(experiment)) {
            console.println(
                    "No forecast: it needs whole vectors of all agents, for which the driver has too little memory");
            return;
        }
        RandomStreams streams = new RandomStreams(configuration.value(Keys.SEED));
        try {
            Optional<CurvatureEstimate> curvature = exchange.curvature(streams, steps);
            if (curvature.isPresent()) {
                Forecast forecast = Forecasts.of(experiment, curvature.get());
                directory.write(RunDirectory.FORECAST, out -> out.write(forecast.toJson()));
                events.forecast(forecast);
                console.println(Forecasts.text(configuration, forecast));
            }
        } catch (ArithmeticException e) {
            // A loss that is not finite where the agents start; the first round will say so with agent and quantity.
            console.println("No forecast: " + e.getMessage());
        }
    }
}
