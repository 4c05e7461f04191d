package org.quorumsgd.training.workload;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.quorumsgd.backend.python.Trial;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.OptimiserName;
import org.quorumsgd.config.Problems;
import org.quorumsgd.config.SuccessMeasure;
import org.quorumsgd.data.arrow.ArrowTable;

/** Holds what the trial has found about a PyTorch model against the configuration of its run. */
final class TrialChecks {
    private static final String HIDDEN_STATE = "the same minibatch gave two different gradients or predictions";

    private TrialChecks() {}

    /** @throws InvalidInputException with all that rules the run out */
    static void require(Configuration configuration, ArrowTable table, Trial.Findings findings) {
        Problems problems = new Problems();
        if (!findings.reproducible() && configuration.value(Keys.PYTHON_REPRODUCIBLE)) {
            problems.invalid(
                    "model",
                    HIDDEN_STATE + findings.suspects(),
                    "no hidden state: keep what changes in a registered buffer, count steps with rows.step, and draw from the global generators of torch, random or numpy.random; python.reproducible = false trains it anyway");
        }
        if (findings.optimiser() == null && configuration.value(Keys.OPTIMISER_NAME) == OptimiserName.PYTHON) {
            problems.invalid(
                    configuration, Keys.OPTIMISER_NAME, "another one, because the model provides no optimizer");
        }
        if (configuration.value(Keys.EXCHANGE_DELAY) > 0
                && !findings.layout().ownBuffers().isEmpty()) {
            problems.invalid(
                    configuration,
                    Keys.EXCHANGE_DELAY,
                    "0, because the buffer " + findings.layout().ownBuffers().get(0) + " would miss the delayed steps");
        }
        if (findings.synchronizedNorm() != null && configuration.value(Keys.AGENTS) > 1) {
            problems.invalid(
                    "layer " + findings.synchronizedNorm(),
                    "SyncBatchNorm, but agents share no statistics within a step",
                    "at least 16 rows for each agent at a time, one agent, or GroupNorm");
        }
        List<String> names = findings.metricNames();
        for (Key<Optional<String>> key : List.of(Keys.PYTHON_MAXIMIZE, Keys.PYTHON_MINIMIZE)) {
            if (names != null
                    && configuration
                            .value(key)
                            .filter(name -> !names.contains(name))
                            .isPresent()) {
                problems.invalid(
                        configuration,
                        key,
                        "a name that metrics or loss returns: "
                                + (names.isEmpty() ? "there is none" : String.join(", ", names)));
            }
        }
        double rate = configuration.value(Keys.LEARNING_RATE_INITIAL);
        if (configuration.value(Keys.LEARNING_RATE_FLOOR) > rate) {
            problems.invalid(configuration, Keys.LEARNING_RATE_FLOOR, "at most learning-rate.initial = " + rate);
        }
        if (table.validationRows() == 0 && configuration.evaluatesAgents()) {
            problems.invalid(
                    configuration,
                    Keys.DATA_VALIDATION_FRACTION,
                    "more, so that there is at least one row to evaluate agents on");
        }
        if (configuration.rule().judgesAgents()
                && configuration.value(Keys.STATE_MEASURE) == SuccessMeasure.VALIDATION_ERROR
                && findings.layout().label() == null) {
            problems.invalid(configuration, Keys.STATE_MEASURE, "another one, because the model is no classifier");
        }
        problems.throwIfAny();
    }

    static List<String> warnings(Configuration configuration, ArrowTable table, Trial.Findings findings) {
        boolean usesOwn = OwnOptimiser.isUsed(configuration);
        List<String> warnings = new ArrayList<>(findings.warnings());
        if (findings.nondeterministic() != null) {
            warnings.add(Workload.nondeterminismWarning(findings.nondeterministic()));
        }
        if (!findings.reproducible()) {
            warnings.add(
                    "The result is not reproducible, and a failure changes it: " + HIDDEN_STATE + findings.suspects());
        }
        if (findings.optimiser() != null && !usesOwn) {
            warnings.add("The model's " + findings.optimiser() + " is not used with optimiser.name = "
                    + configuration.value(Keys.OPTIMISER_NAME).label());
        }
        if (usesOwn && configuration.rule().takesMomentum() && findings.traits().momentumGain() == null) {
            warnings.add("The optimiser " + findings.optimiser()
                    + " is not known, so it keeps any momentum, with which " + configuration.algorithm()
                    + " may overshoot");
        }
        if (usesOwn
                && configuration.value(Keys.AGENTS) > 1
                && findings.traits()
                        .ignoresExchanges(RunLength.of(configuration, table.trainingRows())
                                .steering(configuration)
                                .isPresent())) {
            warnings.add("The optimiser " + findings.optimiser()
                    + " steps its own copy of the weights, which undoes every exchange, so the agents are not coupled. Keep that copy in"
                    + " optimizer.state, and leave the rounds steered");
        }
        return warnings;
    }
}
