package org.quorumsgd.training.simulation;

import java.text.ParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.quorumsgd.algorithm.PublishedRule;
import org.quorumsgd.config.Algorithm;
import org.quorumsgd.config.ClockName;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.LossName;
import org.quorumsgd.config.NoiseName;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.config.Problems;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.schedule.ConstantSchedule;
import org.quorumsgd.schedule.Schedule;
import org.quorumsgd.schedule.StepSchedule;
import org.quorumsgd.simulate.CommonVariable;
import org.quorumsgd.simulate.CoupledDoubleWells;
import org.quorumsgd.simulate.DoubleWell;
import org.quorumsgd.simulate.Exchanges;
import org.quorumsgd.simulate.Expression;
import org.quorumsgd.simulate.Loss;
import org.quorumsgd.simulate.QuadraticLoss;
import org.quorumsgd.simulate.Rastrigin;
import org.quorumsgd.simulate.Rosenbrock;
import org.quorumsgd.simulate.Simulation;
import org.quorumsgd.simulate.SimulationRules;
import org.quorumsgd.simulate.UniformNoise;
import org.quorumsgd.simulate.WavyDoubleWell;
import org.quorumsgd.training.experiment.Schedules;
import org.quorumsgd.training.workload.RunLength;
import org.quorumsgd.vector.Sums;

/** The simulations that a configuration describes. */
public record SimulatedModel(
        Configuration configuration, SimulationRules rules, UniformNoise noise, List<Double> gains) {
    private static final double HALF = 0.5;
    private static final int BYTES_OF_A_RESULT = 200;
    /** Characters of an expression in a message. */
    private static final int MOST_SHOWN = 200;

    /** Adds what is wrong besides what the configuration's own checks find. */
    public static void check(Configuration configuration, Problems problems) {
        if (ModuleLayer.boot().findModule(Sums.MODULE).isEmpty()) {
            problems.invalid(
                    "spark.driver.defaultJavaOptions",
                    System.getProperty("spark.driver.defaultJavaOptions", "none"),
                    Sums.JVM_OPTION + " among them, as bin/quorum simulate sets it");
        }
        if (configuration.value(Keys.SIMULATION_LOSS) == LossName.EXPRESSION) {
            try {
                expression(configuration);
            } catch (ParseException e) {
                problems.invalid(
                        Keys.SIMULATION_EXPRESSION.name(),
                        shown(configuration.value(Keys.SIMULATION_EXPRESSION).orElseThrow()),
                        e.getMessage() + " at character " + (e.getErrorOffset() + 1));
            }
        }
        int agents = configuration.value(Keys.AGENTS);
        int dimension = configuration.value(Keys.SIMULATION_DIMENSION);
        if (Math.multiplyFull(agents, dimension) > SimulationRules.MOST_NUMBERS) {
            problems.invalid(
                    Keys.AGENTS.name(),
                    agents + " in " + dimension + " dimensions",
                    "at most " + SimulationRules.MOST_NUMBERS + " numbers in a simulation");
        } else {
            checkResults(configuration, problems, (double) agents * dimension);
        }
        if (!List.of(Algorithm.QSGD, Algorithm.EASGD).contains(configuration.value(Keys.ALGORITHM))) {
            problems.invalid(
                    configuration, Keys.ALGORITHM, "qsgd or easgd in a simulation; use gain 0 for no coupling");
        } else if (configuration.value(Keys.CLOCK) != ClockName.NONE) {
            problems.invalid(configuration, Keys.CLOCK, "none in a simulation, whose agents are synchronous");
        }
        for (Key<?> key : List.of(Keys.EXCHANGE_PRECISION, Keys.EXCHANGE_TOP_K)) {
            if (!configuration.value(key).equals(key.defaultValue())) {
                problems.invalid(configuration, key, "the default in a simulation, whose agents send no messages");
            }
        }
    }

    /** The driver holds the last positions and three curves of every simulation. */
    private static void checkResults(Configuration configuration, Problems problems, double numbers) {
        int gains = configuration.value(Keys.SIMULATION_GAINS).size();
        double points = (double) configuration.value(Keys.SIMULATION_STEPS)
                / configuration.value(Keys.SIMULATION_MEASURE_EVERY_STEPS);
        double bytes = (Float.BYTES * numbers + 3 * Double.BYTES * points + BYTES_OF_A_RESULT)
                * gains
                * configuration.value(Keys.SIMULATION_SIMULATIONS);
        long heap = Runtime.getRuntime().maxMemory();
        if (bytes > heap) {
            problems.invalid(
                    configuration,
                    Keys.SIMULATION_SIMULATIONS,
                    String.format(
                            Locale.ROOT,
                            "results that fit the driver's %,d MiB, but %d gains with %,.0f measured steps take %,.0f MiB",
                            heap >> 20,
                            gains,
                            points,
                            bytes / (1 << 20)));
        }
    }

    private static String shown(String text) {
        return text.length() <= MOST_SHOWN ? text : text.substring(0, MOST_SHOWN) + "...";
    }

    public static SimulatedModel of(Configuration configuration) {
        List<Double> gains = configuration.value(Keys.SIMULATION_GAINS);
        Configuration training = configuration.simulatedAt(gains.get(0));
        RunLength length = length(configuration, training);
        SimulationRules rules = new SimulationRules(
                loss(configuration),
                configuration.value(Keys.AGENTS),
                configuration.rule().lags() ? CommonVariable.LOW_PASS : CommonVariable.CENTRE,
                learningRate(configuration, Schedules.learningRate(training, length)),
                configuration.value(Keys.SIMULATION_MOMENTUM),
                configuration.value(Keys.SIMULATION_NOISE),
                configuration.value(Keys.SIMULATION_START),
                configuration.value(Keys.SIMULATION_STEPS),
                configuration.value(Keys.SIMULATION_MEASURE_EVERY_STEPS),
                configuration.value(Keys.SIMULATION_NOISE_DISTRIBUTION) == NoiseName.GAUSSIAN,
                new Exchanges(
                        length.period(),
                        gainSchedules(configuration, length),
                        training.value(Keys.COUPLING_BETA_LIMIT).orElse(Double.POSITIVE_INFINITY),
                        ((PublishedRule) training.rule()).dynamics()));
        return new SimulatedModel(
                configuration, rules, new UniformNoise(new RandomStreams(configuration.value(Keys.SEED))), gains);
    }

    /** A simulation has no data, so it gets as many examples as make its steps the configured epochs. */
    private static RunLength length(Configuration configuration, Configuration training) {
        double stepsOfEpoch = configuration.value(Keys.SIMULATION_STEPS) / training.value(Keys.EPOCHS);
        double ofStep = (double) training.value(Keys.AGENTS) * training.value(Keys.BATCH_SIZE);
        return RunLength.of(training, Math.max(1, Math.round(stepsOfEpoch * ofStep)));
    }

    private static Map<Double, Schedule> gainSchedules(Configuration configuration, RunLength length) {
        Map<Double, Schedule> schedules = new HashMap<>();
        for (double gain : configuration.value(Keys.SIMULATION_GAINS)) {
            schedules.put(gain, Schedules.gain(configuration.simulatedAt(gain), length));
        }
        schedules.values().removeIf(ConstantSchedule.class::isInstance);
        return schedules;
    }

    private static Schedule learningRate(Configuration configuration, Schedule ofTraining) {
        double initial = configuration.value(Keys.SIMULATION_LEARNING_RATE);
        double floor = configuration.value(Keys.SIMULATION_LEARNING_RATE_FLOOR);
        Optional<Integer> every = configuration.value(Keys.SIMULATION_HALVE_EVERY_STEPS);
        return every.isPresent() ? new StepSchedule(initial, HALF, every.get(), floor) : ofTraining;
    }

    private static Loss loss(Configuration configuration) {
        int dimension = configuration.value(Keys.SIMULATION_DIMENSION);
        double scale = configuration.value(Keys.SIMULATION_SCALE);
        double curvature = configuration.value(Keys.SIMULATION_CURVATURE);
        List<Double> amplitudes = configuration.value(Keys.SIMULATION_AMPLITUDES);
        List<Double> frequencies = configuration.value(Keys.SIMULATION_FREQUENCIES);
        DoubleWell well = new DoubleWell(
                configuration.value(Keys.SIMULATION_QUARTIC),
                configuration.value(Keys.SIMULATION_QUADRATIC),
                configuration.value(Keys.SIMULATION_LINEAR));
        return switch (configuration.value(Keys.SIMULATION_LOSS)) {
            case WAVY_DOUBLE_WELL ->
                new WavyDoubleWell(
                        scale, well, amplitudes.get(0), frequencies.get(0), amplitudes.get(1), frequencies.get(1));
            case COUPLED_DOUBLE_WELLS ->
                new CoupledDoubleWells(dimension, scale, well, amplitudes.get(0), frequencies.get(0));
            case QUADRATIC -> new QuadraticLoss(dimension, curvature);
            case ROSENBROCK -> new Rosenbrock(dimension, curvature);
            case RASTRIGIN -> new Rastrigin(dimension, amplitudes.get(0));
            case EXPRESSION -> {
                try {
                    yield expression(configuration);
                } catch (ParseException e) {
                    throw new IllegalArgumentException(e); // checked before
                }
            }
        };
    }

    private static Expression expression(Configuration configuration) throws ParseException {
        return Expression.parse(
                configuration.value(Keys.SIMULATION_EXPRESSION).orElseThrow(),
                configuration.value(Keys.SIMULATION_DIMENSION));
    }

    /** All simulations, gain by gain. */
    public List<Simulation> simulations() {
        List<Simulation> simulations = new ArrayList<>();
        for (double gain : gains) {
            for (int index = 0; index < simulationsOfAGain(); index++) {
                simulations.add(new Simulation(gain, index));
            }
        }
        return simulations;
    }

    int simulationsOfAGain() {
        return configuration.value(Keys.SIMULATION_SIMULATIONS);
    }

    /** Numbers that are moved in all steps of all simulations. */
    public long updates() {
        return (long) gains.size()
                * simulationsOfAGain()
                * rules.agents()
                * rules.loss().dimension()
                * rules.steps();
    }

    public String sentence() {
        return String.format(
                Locale.ROOT,
                "%s: %s, %d gains x %d simulations x %d agents, %,d steps",
                PlainLine.of(configuration.value(Keys.NAME)),
                configuration.value(Keys.SIMULATION_LOSS).label(),
                gains.size(),
                simulationsOfAGain(),
                rules.agents(),
                rules.steps());
    }
}
