package org.quorumsgd.config;

import static org.quorumsgd.config.ValueType.flag;
import static org.quorumsgd.config.ValueType.integerAtLeast;
import static org.quorumsgd.config.ValueType.integerFromTo;
import static org.quorumsgd.config.ValueType.listOf;
import static org.quorumsgd.config.ValueType.longInteger;
import static org.quorumsgd.config.ValueType.number;
import static org.quorumsgd.config.ValueType.numberAbove;
import static org.quorumsgd.config.ValueType.numberAtLeast;
import static org.quorumsgd.config.ValueType.numberBetween;
import static org.quorumsgd.config.ValueType.numberFromTo;
import static org.quorumsgd.config.ValueType.oneOf;
import static org.quorumsgd.config.ValueType.optional;
import static org.quorumsgd.config.ValueType.path;
import static org.quorumsgd.config.ValueType.text;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Every configuration key, declared once; {@code conf/reference.conf} and {@code docs/configuration.md} are printed from here. */
public final class Keys {
    /** Filled by {@link #key} as the constants below are made, so it must come first. */
    private static final List<Key<?>> DECLARED = new ArrayList<>();

    private static final Pattern RUN_NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");

    public static final Key<String> NAME = key(
                    "name", text("1 to 64 of the characters A-Z a-z 0-9 . _ -", RUN_NAME.asMatchPredicate()), "quorum")
            .text("Name of the run, shown in job descriptions and in the UI.")
            .free();
    public static final Key<Long> SEED = key("seed", longInteger(), 1L)
            .text("Seed of all random numbers; the same seed gives reproducible results.");
    public static final Key<ProblemName> PROBLEM = choice("problem", ProblemName.IMAGES)
            .text(
                    "What is trained: a network on images or a table (images), a noisy quadratic function whose behaviour is known exactly, or many simulations on a formula. The last is the default if keys of simulation are given, and none of model, data or quadratic.");
    public static final Key<Integer> AGENTS = key("agents", integerAtLeast(1), 4)
            .unit("agents")
            .text("Number p of agents, the replicas of the model that are trained together.");
    public static final Key<Integer> GROUPS = key("groups", integerAtLeast(1), 1)
            .unit("groups")
            .text(
                    "Number of groups, a divisor of agents. Agent i is coupled only within group i mod groups, and the delivered model averages the groups' predictions.");
    public static final Key<Algorithm> ALGORITHM = key("algorithm", ValueType.algorithm(), Algorithm.QSGD)
            .text(
                    "How agents are coupled. They are pulled towards their mean (qsgd), a filtered mean (easgd) or the better agents (sd-qsgd), or are not coupled (none). local-sgd, lookahead, slowmo, bmuf and diloco use an outer optimiser, and spectral a nonlinear filter. The others are asynchronous; see docs/algorithms.md. A class is your own rule, whose options are in the section rule; see docs/rules.md.");

    /** Holds the name that stands for {@link Algorithm#CUSTOM}. It is written as the value of {@link #ALGORITHM}, and so is not declared. */
    static final Key<String> RULE_CLASS = new Key<>("class of the rule", path(), "");

    /** How the names of a rule's options begin. */
    static final String OPTION = "rule.";

    private static final Map<String, Key<Optional<Object>>> OPTIONS = new ConcurrentHashMap<>();

    public static final Key<ClockName> CLOCK = choice("clock", ClockName.NONE)
            .text(
                    "Synchronous training (none), or asynchronous training with a parameter server. The order of updates is then simulated (virtual, the default of asynchronous algorithms) or measured and recorded (real).");
    public static final Key<StartPoint> START = choice("start", StartPoint.COMMON)
            .text(
                    "Whether all agents share their initial parameters (common) or each has its own; with several groups, each group has its own.");
    public static final Key<Integer> BATCH_SIZE =
            key("batch-size", integerAtLeast(1), 128).unit("examples").text("Minibatch size of each agent.");
    public static final Key<List<Integer>> BATCH_SIZES = key("batch-sizes", listOf(integerAtLeast(1)), List.of())
            .unit("examples")
            .text("A separate minibatch size for each of the p agents; [] uses batch-size for all.");
    public static final Key<Double> EPOCHS = key("epochs", numberAbove(0), 10.0)
            .unit("epochs")
            .text(
                    "Length of the run. In one epoch all agents together process as many examples as the training split has.")
            .free();
    public static final Key<Optional<Integer>> ROUNDS = key("rounds", optional(integerAtLeast(1)), Optional.empty())
            .unit("rounds")
            .text("Length of the run in rounds; overrides epochs.")
            .free();
    public static final Key<Effort> EFFORT = choice("effort", Effort.DEFAULT)
            .text(
                    "How much time the table preset spends on accuracy. It changes only the settings that the preset chooses.");
    public static final Key<Optional<Double>> TIME_LIMIT_SECONDS = optionalKey("time-limit-seconds", numberAbove(0))
            .unit("seconds")
            .text(
                    "Training ends with the first exchange after this time, and delivers its model as usual. Reading the data and saving the model are not counted.")
            .free();
    public static final Key<Optional<Integer>> STOP_AFTER_ROUND = optionalKey("stop-after-round", integerAtLeast(1))
            .unit("rounds")
            .text(
                    "Training ends after this round, with the schedules of the whole run. This repeats a run that time-limit-seconds has ended.")
            .free();
    public static final Key<AgentPlacement> PLACEMENT = choice("placement", AgentPlacement.AUTO)
            .text(
                    "Where agents compute; it does not change the result. packed: all in one JVM (the driver in local mode, otherwise one executor task). spread: one task per agent, which sends its parameters to the driver. sharded: the parameters stay on the executors, in slices. auto packs in local mode and for small runs of a batch that do not read a table, and shards on a cluster if memory or task slots are short, or if that is faster. It shards a large PyTorch model in local mode too.")
            .free();

    public static final Key<Shuffle> SHUFFLE = choice("shuffle", Shuffle.AUTO)
            .text(
                    "How the rows of a table are ordered in each epoch: stored keeps a permutation in up to 12 bytes of heap per row; auto does the same for up to 67,108,864 rows of all agents together, and above that computes another permutation that needs no memory; blocks shuffles blocks of 32,768 rows and the rows within each, for rows that do not fit into memory, and is what auto means for a new run of a preset on more than 1 GiB of rows.")
            .kept();

    public static final Key<Optional<String>> START_FROM = optionalKey("start.from", path())
            .text(
                    "Warm start: the directory of a finished run, whose model replaces start = common. In batch --date, last-night finds the run. Parameter tensors, columns, classes and labels are matched by name.");

    public static final Key<Boolean> START_FROM_UNFINISHED = key("start-from-unfinished", flag(), false)
            .text("Whether start.from may name a run that was interrupted, stopped or has diverged.")
            .where(START_FROM, Optional::isPresent)
            .free();

    public static final Key<Double> COUPLING_GAIN = key("coupling.gain", numberAtLeast(0), 1.0)
            .unit("1 / learning rate")
            .text(
                    "Coupling gain k. An exchange moves an agent towards the quorum variable by the fraction alpha = k x the agents' smallest learning rate, or the initial one in steered rounds.")
            .with(Belonging.toRule(rule -> rule.hasGain() || !rule.isCoupled()));
    public static final Key<Integer> COUPLING_PERIOD = key("coupling.period", integerAtLeast(1), 1)
            .unit("local steps")
            .text("Number tau of local steps per round or, in asynchronous training, between an agent's exchanges.");
    public static final Key<PeriodRule> COUPLING_PERIOD_RULE = choice("coupling.period-rule", PeriodRule.FIXED)
            .text(
                    "How the steps are divided among the rounds, whose mean length stays coupling.period: equally (fixed), by the inverse square of the learning rate (quadratic), or by the agents' measured spread, which then also scales the outer step (spread). With steered, rounds begin short and grow up to coupling.period while the training loss improves and, with a gain, the spread is small. steered-fixed steers everything but their length.");
    public static final Key<Double> COUPLING_PERIOD_FROM_EPOCH = key(
                    "coupling.period-from-epoch", numberAtLeast(0), 0.0)
            .unit("epochs")
            .text(
                    "Epoch from which coupling.period applies; until then agents exchange at every step (post-local SGD).")
            .where(COUPLING_PERIOD, period -> period > 1);
    public static final Key<Integer> COUPLING_EVERY_ROUNDS = key("coupling.every-rounds", integerAtLeast(1), 1)
            .unit("rounds")
            .text(
                    "Number of rounds per exchange. Logging, evaluation and checkpoints can also happen in the rounds between. A run always ends with an exchange.");
    public static final Key<GainScheduleName> COUPLING_SCHEDULE = choice("coupling.schedule", GainScheduleName.CONSTANT)
            .text(
                    "Schedule of the gain: constant, or linear or exponential from gain to final-gain within over-epochs.")
            .with(Belonging.toRule(RuleTraits::hasGain));
    public static final Key<Optional<Double>> COUPLING_FINAL_GAIN = optionalKey("coupling.final-gain", numberAtLeast(0))
            .unit("1 / learning rate")
            .text(
                    "Gain at the end of the schedule; required by linear, and by exponential, for which it must be positive.")
            .neededWith(COUPLING_SCHEDULE, GainScheduleName.LINEAR, GainScheduleName.EXPONENTIAL);
    public static final Key<Optional<Double>> COUPLING_OVER_EPOCHS = optionalKey("coupling.over-epochs", numberAbove(0))
            .unit("epochs")
            .text("Epochs until the gain reaches final-gain; required by linear and exponential.")
            .neededWith(COUPLING_SCHEDULE, GainScheduleName.LINEAR, GainScheduleName.EXPONENTIAL);
    public static final Key<Double> COUPLING_VELOCITY_GAIN = key("coupling.velocity-gain", numberAtLeast(0), 0.0)
            .unit("1 / learning rate")
            .text(
                    "Gain k2 that pulls an agent's momentum towards the mean momentum; 0 couples only the parameters. Requires an optimiser with momentum.")
            .with(Belonging.toRule(RuleTraits::hasGain));
    public static final Key<Optional<Double>> COUPLING_BETA_LIMIT = optionalKey("coupling.beta-limit", numberAbove(0))
            .text(
                    "Keeps beta = learning rate x gain x agents at or below this number; EASGD of many agents is unstable above about 2.")
            .with(Belonging.toRule(RuleTraits::hasGain));

    public static final Key<ExchangePrecision> EXCHANGE_PRECISION = choice(
                    "exchange.precision", ExchangePrecision.FLOAT32)
            .text(
                    "Number format of the updates that agents send: 4, 2 or 1 bytes per parameter. Rounding errors are sent later (error feedback). The quorum variable returns in the same format, or in bfloat16 with top-k alone.");
    public static final Key<Double> EXCHANGE_TOP_K = key("exchange.top-k", ValueType.share(), 1.0)
            .unit("share of the parameters")
            .text(
                    "Share of its update that an agent sends per round: the largest entries, at 2 extra bytes each. The rest is sent later.");

    public static final Key<Double> EXCHANGE_DELAY = key("exchange.delay", ValueType.numberFromTo(0, 0.5), 0.0)
            .unit("share of a round's steps")
            .text(
                    "Steps that an agent takes after sending its parameters, while a sharded run exchanges them. It adds their progress to the next quorum variable. Large PyTorch models get 0.25 where that costs little.");

    public static final Key<FilterName> QUORUM_FILTER = choice("quorum.filter", FilterName.LOW_PASS)
            .text(
                    "Dynamics of easgd's quorum variable: first order (low-pass), second order in time, or with a largest step (saturating).");
    public static final Key<Double> QUORUM_DAMPING = key("quorum.damping", numberAbove(0), 1.0)
            .text("Damping ratio zeta of the second-order filter; 1 is critical damping.")
            .onlyWith(QUORUM_FILTER, FilterName.SECOND_ORDER);
    public static final Key<Optional<Double>> QUORUM_SATURATION = optionalKey("quorum.saturation", numberAbove(0))
            .unit("length in parameter space")
            .text("Largest step of the quorum variable per round; required by the saturating filter.")
            .neededWith(QUORUM_FILTER, FilterName.SATURATING);
    public static final Key<Reported> QUORUM_REPORTED = choice("quorum.reported", Reported.QUORUM)
            .text(
                    "Parameters that are evaluated and saved: the quorum variable, or the agents' mean (centre). docs/runs.md has the default of each model.");
    public static final Key<AverageName> QUORUM_AVERAGE = choice("quorum.average", AverageName.NONE)
            .text(
                    "Averages the reported parameters over all rounds (polyak), over the last tenth to fifth of those so far (recent), or with a fixed weight (exponential). This affects the evaluated and saved model, but not training.");
    public static final Key<Double> QUORUM_AVERAGE_WEIGHT = key("quorum.average-weight", numberFromTo(0, 1), 0.9)
            .text("Weight of the old value in the average; exponential only.")
            .onlyWith(QUORUM_AVERAGE, AverageName.EXPONENTIAL);
    public static final Key<Double> QUORUM_AVERAGE_FROM_EPOCH = key("quorum.average-from-epoch", numberAtLeast(0), 0.0)
            .unit("epochs")
            .text("Epoch at which averaging starts.")
            .where(QUORUM_AVERAGE, average -> average != AverageName.NONE);

    public static final Key<StateGains> STATE_GAINS = choice("state-dependent.gains", StateGains.SPIKING)
            .text(
                    "Gains of sd-qsgd: the best agent's gain spikes after each evaluation of the agents (spiking), or every gain follows its agent's success.");
    public static final Key<SuccessMeasure> STATE_MEASURE = choice(
                    "state-dependent.measure", SuccessMeasure.VALIDATION_LOSS)
            .text(
                    "Metric by which sd-qsgd ranks the agents, every evaluation.agents-every-epochs; train-loss is that of the agent's last round.");
    public static final Key<Double> STATE_MAGNIFICATION = key("state-dependent.magnification", numberAbove(0), 2.0)
            .text("Magnification A of a spike: the mean gain begins at A k. For spiking.")
            .onlyWith(STATE_GAINS, StateGains.SPIKING);
    public static final Key<Double> STATE_SPIKE_EPOCHS = key("state-dependent.spike-epochs", numberAbove(0), 0.25)
            .unit("epochs")
            .text("Length T of a spike, after which all gains are k. For spiking.")
            .onlyWith(STATE_GAINS, StateGains.SPIKING);
    public static final Key<Double> STATE_RELAXATION = key("state-dependent.relaxation", numberAbove(0), 10.0)
            .text("How far a spike relaxes, r T: over its length it falls by a factor e^-relaxation. For spiking.")
            .onlyWith(STATE_GAINS, StateGains.SPIKING);
    public static final Key<OtherGains> STATE_OTHERS = choice("state-dependent.others", OtherGains.RELAXING)
            .text(
                    "Gains of the other agents during a spike: they rise from 0 to k (relaxing), or keep the total constant. For spiking.")
            .onlyWith(STATE_GAINS, StateGains.SPIKING);
    public static final Key<Double> STATE_SHARPNESS = key("state-dependent.sharpness", numberAtLeast(0), 10.0)
            .unit("1 / measure")
            .text("Sharpness s: gains are proportional to exp(-s measure) and have mean k. For success.")
            .onlyWith(STATE_GAINS, StateGains.SUCCESS);

    public static final Key<OptimiserName> OPTIMISER_NAME = choice("optimiser.name", OptimiserName.NESTEROV)
            .text(
                    "Optimiser of each agent's local steps; python is the one that model.python provides, or else PyTorch's AdamW, and is the usual default for such a model.");
    public static final Key<Double> OPTIMISER_MOMENTUM = key("optimiser.momentum", numberFromTo(0, 1), 0.9)
            .text("Momentum of heavy-ball and nesterov, or beta1 of adam and adamw. With sgd the default is 0.")
            .where(OPTIMISER_NAME, name -> name != OptimiserName.PYTHON);
    public static final Key<Double> OPTIMISER_BETA2 = key("optimiser.beta2", numberFromTo(0, 1), 0.999)
            .text("Decay rate beta2 of Adam's mean of squared gradients; 0.95 with algorithm = diloco.")
            .where(OPTIMISER_NAME, OptimiserName::isAdam);
    public static final Key<Double> OPTIMISER_EPSILON = key("optimiser.epsilon", numberAbove(0), 1e-8)
            .text("Epsilon in the denominator of Adam's update.")
            .where(OPTIMISER_NAME, OptimiserName::isAdam);
    public static final Key<Double> OPTIMISER_WEIGHT_DECAY = key("optimiser.weight-decay", numberAtLeast(0), 0.01)
            .unit("1 / learning rate")
            .text(
                    "Decoupled weight decay of adamw. Each step shrinks weights, but not biases or normalisation parameters, by learning rate x this value; 0.1 with algorithm = diloco.")
            .onlyWith(OPTIMISER_NAME, OptimiserName.ADAMW);

    public static final Key<ServiceTimeName> SERVICE_TIME_DISTRIBUTION = choice(
                    "service-time.distribution", ServiceTimeName.CONSTANT)
            .text(
                    "Distribution of an agent's simulated time between two exchanges on the virtual clock; its mean is 1.")
            .onlyWith(CLOCK, ClockName.VIRTUAL);
    public static final Key<Double> SERVICE_TIME_DEVIATION = key("service-time.deviation", numberAbove(0), 0.5)
            .text("Standard deviation of the logarithm of a log-normal service time.")
            .onlyWith(SERVICE_TIME_DISTRIBUTION, ServiceTimeName.LOG_NORMAL)
            .onlyWith(CLOCK, ClockName.VIRTUAL);
    public static final Key<List<Double>> SERVICE_TIME_MULTIPLIERS = key(
                    "service-time.multipliers", listOf(numberAbove(0)), List.of())
            .text("A factor on the service times of each of the p agents, large for a straggler; [] makes all equal.")
            .onlyWith(CLOCK, ClockName.VIRTUAL);
    public static final Key<Double> SERVER_MOMENTUM = key("server.momentum", numberFromTo(0, 1), 0.9)
            .text("Momentum of the parameter server in mdownpour, whose agents have none.")
            .onlyWith(ALGORITHM, Algorithm.MDOWNPOUR);
    public static final Key<Double> SERVER_DAMPING_SCALE = key("server.damping-scale", numberAbove(0), 1e-4)
            .unit("square of a parameter")
            .text(
                    "Scale gamma of adag. An update is halved in coordinates that have moved by sqrt(gamma) since the agent read them.")
            .onlyWith(ALGORITHM, Algorithm.ADAG);

    public static final Key<Double> GEM_MOMENTUM = key("gem.momentum", numberFromTo(0, 1), 0.9)
            .text(
                    "Momentum mu of gem, which scales updates so that the server's parameters move as under SGD with momentum.");
    public static final Key<Double> GEM_KAPPA = key("gem.kappa", numberAbove(0), 1.0)
            .text("Scale kappa of the move that gem matches; the paper calls 2 a good value and 4 too large.");
    public static final Key<Boolean> GEM_CLAMP = key("gem.clamp", flag(), true)
            .text(
                    "Whether gem limits its scaling factors to between 0 and 5, as the authors' code does but their paper does not.");
    public static final Key<GemReference> GEM_REFERENCE = choice("gem.reference", GemReference.BEFORE_COMMIT)
            .text(
                    "Whether gem measures the server's movement from before the agent's last commit, as the authors' code does, or from after it.");

    public static final Key<TopologyName> TOPOLOGY_GRAPH = choice("topology.graph", TopologyName.ALL_TO_ALL)
            .text("Graph along which the agents of dasgd send gradients; if it is not complete, agents forward them.");
    public static final Key<Integer> TOPOLOGY_DEGREE = key("topology.degree", integerAtLeast(2), 3)
            .unit("agents")
            .text(
                    "Neighbours per agent in a random-regular graph, which is drawn from the seed. It must be below p, and p x degree must be even.")
            .onlyWith(TOPOLOGY_GRAPH, TopologyName.RANDOM_REGULAR);
    public static final Key<Optional<String>> TOPOLOGY_FILE = optionalKey("topology.file", path())
            .text(
                    "File with one link per line, as two agent numbers counted from 0, on any Hadoop file system; required by topology.graph = file.")
            .neededWith(TOPOLOGY_GRAPH, TopologyName.FILE);
    public static final Key<ServiceTimeName> LINK_DELAY_DISTRIBUTION = choice(
                    "link-delay.distribution", ServiceTimeName.CONSTANT)
            .text("Distribution of the simulated delay of a link in dasgd.");
    public static final Key<Double> LINK_DELAY_MEAN = key("link-delay.mean", numberAtLeast(0), 0.0)
            .unit("mean service times")
            .text("Mean delay of a link; with 0, messages arrive at once.");

    static {
        LINK_DELAY_DISTRIBUTION.where(LINK_DELAY_MEAN, mean -> mean > 0);
    }

    public static final Key<Double> LINK_DELAY_DEVIATION = key("link-delay.deviation", numberAbove(0), 0.5)
            .text("Standard deviation of the logarithm of a log-normal delay.")
            .where(LINK_DELAY_MEAN, mean -> mean > 0)
            .onlyWith(LINK_DELAY_DISTRIBUTION, ServiceTimeName.LOG_NORMAL);
    public static final Key<List<Double>> LINK_DELAY_MULTIPLIERS = key(
                    "link-delay.multipliers", listOf(numberAbove(0)), List.of())
            .text("A factor on the delays of what each of the p agents sends or forwards; [] makes all equal.")
            .where(LINK_DELAY_MEAN, mean -> mean > 0);

    public static final Key<Optional<Double>> GRADIENT_CLIP_NORM = optionalKey("gradient.clip-norm", numberAbove(0))
            .text("Gradient clipping: a gradient with a larger norm is scaled down to this one. null turns it off.");

    public static final Key<Boolean> GRADIENT_PREFETCH = key("gradient.prefetch", flag(), true)
            .text(
                    "Whether an agent starts its next gradient while the driver completes the round. It does not change the result, costs two vectors per agent, and has no effect in steered rounds or with local SGD, DiLoCo and their relatives.")
            .free();

    public static final Key<Double> LEARNING_RATE_INITIAL =
            key("learning-rate.initial", numberAbove(0), 0.05).text("Learning rate eta at the beginning of the run.");
    public static final Key<List<Double>> LEARNING_RATE_MULTIPLIERS = key(
                    "learning-rate.multipliers", listOf(numberAbove(0)), List.of())
            .text("A factor on the learning rate of each of the p agents; [] makes all equal.");
    public static final Key<Double> LEARNING_RATE_WARM_UP_EPOCHS = key(
                    "learning-rate.warm-up-epochs", numberAtLeast(0), 0.0)
            .unit("epochs")
            .text("Epochs of linear warm-up of the learning rate.");
    public static final Key<ScheduleName> LEARNING_RATE_SCHEDULE = choice(
                    "learning-rate.schedule", ScheduleName.CONSTANT)
            .text(
                    "Learning rate schedule. step multiplies the rate by factor at intervals of every-epochs; plateau divides it when an agent's validation loss stalls.");
    public static final Key<Optional<Double>> LEARNING_RATE_FACTOR = optionalKey(
                    "learning-rate.factor", numberBetween(0, 1))
            .text("Factor by which the step schedule multiplies the rate; required by step.")
            .neededWith(LEARNING_RATE_SCHEDULE, ScheduleName.STEP);
    public static final Key<Optional<Double>> LEARNING_RATE_EVERY_EPOCHS = optionalKey(
                    "learning-rate.every-epochs", numberAbove(0))
            .unit("epochs")
            .text("Epochs between two changes of the rate; required by step.")
            .neededWith(LEARNING_RATE_SCHEDULE, ScheduleName.STEP);
    public static final Key<Optional<Double>> LEARNING_RATE_OVER_EPOCHS = optionalKey(
                    "learning-rate.over-epochs", numberAbove(0))
            .unit("epochs")
            .text("Epochs until the cosine schedule reaches learning-rate.floor; required by cosine.")
            .neededWith(LEARNING_RATE_SCHEDULE, ScheduleName.COSINE);
    public static final Key<Optional<Double>> LEARNING_RATE_DECAY = optionalKey("learning-rate.decay", numberAbove(0))
            .unit("1 / epoch")
            .text("Decay c of inverse-time: initial / (1 + c epoch)^power; needed by inverse-time.")
            .neededWith(LEARNING_RATE_SCHEDULE, ScheduleName.INVERSE_TIME);
    public static final Key<Double> LEARNING_RATE_POWER = key("learning-rate.power", numberAbove(0), 1.0)
            .text("Exponent of the inverse-time schedule.")
            .onlyWith(LEARNING_RATE_SCHEDULE, ScheduleName.INVERSE_TIME);
    public static final Key<List<Double>> LEARNING_RATE_PLATEAU_DIVISORS = key(
                    "learning-rate.plateau-divisors", listOf(numberAbove(1)), List.of(5.0, 2.0, 2.0))
            .text("Divisors of an agent's learning rate at its first plateau, its second, and so on.")
            .onlyWith(LEARNING_RATE_SCHEDULE, ScheduleName.PLATEAU);
    public static final Key<Integer> LEARNING_RATE_PLATEAU_EPOCHS = key(
                    "learning-rate.plateau-epochs", integerAtLeast(1), 5)
            .unit("epochs")
            .text(
                    "Epochs without a change in the agent's validation loss that count as a plateau; rounded up to a multiple of evaluation.agents-every-epochs.")
            .onlyWith(LEARNING_RATE_SCHEDULE, ScheduleName.PLATEAU);
    public static final Key<Double> LEARNING_RATE_PLATEAU_TOLERANCE = key(
                    "learning-rate.plateau-tolerance", numberAbove(0), 0.01)
            .unit("fraction")
            .text("Smallest relative change of the loss, up or down, that ends a plateau.")
            .onlyWith(LEARNING_RATE_SCHEDULE, ScheduleName.PLATEAU);
    public static final Key<Double> LEARNING_RATE_FLOOR = key("learning-rate.floor", numberAtLeast(0), 0.0)
            .text(
                    "Final learning rate of the step and cosine schedules, before warm-up and learning-rate.multipliers are applied.")
            .onlyWith(LEARNING_RATE_SCHEDULE, ScheduleName.STEP, ScheduleName.COSINE);

    public static final Key<OuterForm> OUTER_FORM = choice("outer.form", OuterForm.NESTEROV)
            .text(
                    "Outer optimiser, which updates the quorum variable after a round. adam is FedAdam, and slowmo is heavy-ball in units of the agents' learning rate. The default shown is diloco's; it is slowmo for slowmo, and heavy-ball for lookahead and bmuf.");
    public static final Key<Double> OUTER_LEARNING_RATE = key("outer.learning-rate", numberAbove(0), 0.7)
            .text(
                    "Outer learning rate nu; 1 applies the agents' mean update unscaled. The default shown is diloco's; it is 0.5 for lookahead, 1 for slowmo and bmuf, and 0.1 for outer.form = adam.");
    public static final Key<Double> OUTER_MOMENTUM = key("outer.momentum", numberFromTo(0, 1), 0.9)
            .text(
                    "Outer momentum m. The default shown is diloco's; it is 0 for lookahead, 0.5 for slowmo and 0.875 for bmuf.");
    public static final Key<Double> OUTER_BETA2 = key("outer.beta2", numberFromTo(0, 1), 0.99)
            .text("Decay rate beta2 of the outer Adam, whose beta1 is outer.momentum.")
            .onlyWith(OUTER_FORM, OuterForm.ADAM);
    public static final Key<Double> OUTER_EPSILON = key("outer.epsilon", numberAbove(0), 1e-9)
            .text("Epsilon in the denominator of the outer Adam's update.")
            .onlyWith(OUTER_FORM, OuterForm.ADAM);

    public static final Key<ModelPreset> MODEL_PRESET = choice("model.preset", ModelPreset.MLP)
            .text(
                    "Network to train. The preset table is the one for tables; from the data, it chooses every training setting that you do not give (docs/tables.md). The value file, the default once model.file is given, takes the network from there.");
    public static final Key<Optional<String>> MODEL_FILE = optionalKey("model.file", path())
            .text(
                    "Your own network: a Deeplearning4j MultiLayerConfiguration as JSON or, with model.backend = torch, a TorchScript file.")
            .neededWith(MODEL_PRESET, ModelPreset.FILE);
    public static final Key<Optional<String>> MODEL_PYTHON = optionalKey(
                    "model.python",
                    text("package.module:function or file.py:function", text -> text.matches(".+:\\w+|.+\\.pkl")))
            .text(
                    "Your own PyTorch model: a Python function that returns the model, its loss and optionally its predictions and optimiser (docs/guide-pytorch.md).")
            .neededWith(MODEL_PRESET, ModelPreset.PYTHON);
    public static final Key<Backend> MODEL_BACKEND = choice("model.backend", Backend.DL4J)
            .text(
                    "Library that computes the gradients: Deeplearning4j, libtorch or plain Java. Java supports only the preset table, whose default it is; the preset resnet needs and defaults to libtorch. The other presets default to libtorch if it can use the GPUs that Spark grants.");
    public static final Key<Precision> MODEL_PRECISION = choice("model.precision", Precision.FLOAT32)
            .text(
                    "Precision of the layers' multiplications; bfloat16 needs a preset and model.backend = torch. Everything else is float32.");
    public static final Key<GpuAlgorithms> MODEL_GPU_ALGORITHMS = choice(
                    "model.gpu-algorithms", GpuAlgorithms.DETERMINISTIC)
            .text(
                    "Whether libtorch uses cuDNN's deterministic or its fastest convolutions on a GPU. It applies to all runs of an application.");

    public static final Key<CpuConvolution> MODEL_CPU_CONVOLUTION = choice("model.cpu-convolution", CpuConvolution.AUTO)
            .text(
                    "Algorithm of a preset's convolutions while libtorch trains in float32 on a CPU; auto chooses by the processor (docs/images.md). They round differently.")
            .kept();
    public static final Key<List<Integer>> MODEL_HIDDEN = key("model.hidden", listOf(integerAtLeast(1)), List.of(128))
            .unit("units")
            .text("Widths of the hidden layers of the presets mlp and table; [] gives a linear model.");
    public static final Key<List<Integer>> MODEL_CHANNELS = key(
                    "model.channels", listOf(integerAtLeast(1), 3), List.of(64, 128, 64))
            .unit("channels")
            .text("Channels of the three convolutions of boffi-cnn.");
    public static final Key<Integer> MODEL_FULLY_CONNECTED = key("model.fully-connected", integerAtLeast(1), 256)
            .unit("units")
            .text("Width of the fully connected layer of boffi-cnn.");
    public static final Key<Integer> MODEL_WIDTH = key("model.width", integerAtLeast(1), 32)
            .unit("channels")
            .text(
                    "Channels of the first stage of resnet. Each further stage doubles them, and the work grows with the square.");
    public static final Key<Double> MODEL_LABEL_SMOOTHING = key("model.label-smoothing", numberFromTo(0, 1), 0.0)
            .unit("fraction")
            .text(
                    "Share of an image's target that training spreads evenly over all classes. Validation and test losses are not smoothed.");
    public static final Key<TrainingLoss> MODEL_LOSS = choice("model.loss", TrainingLoss.CROSS_ENTROPY)
            .text(
                    "Loss function: cross-entropy for classification. For tables also squared, absolute, huber or quantile for numbers, poisson for counts, tweedie or gamma for amounts, and logistic for labels from 0 to 1.");
    public static final Key<List<Double>> MODEL_QUANTILES = key(
                    "model.quantiles", listOf(numberBetween(0, 1)), List.of(0.1, 0.5, 0.9))
            .text("Levels of the predicted quantiles, in rising order.")
            .onlyWith(MODEL_LOSS, TrainingLoss.QUANTILE);
    public static final Key<Double> MODEL_TWEEDIE_POWER = key("model.tweedie-power", numberBetween(1, 2), 1.5)
            .text("Power of the mean to which the variance is proportional: near 1 for counts, near 2 for gamma.")
            .onlyWith(MODEL_LOSS, TrainingLoss.TWEEDIE);
    public static final Key<Double> MODEL_DROPOUT = key("model.dropout", numberFromTo(0, 1), 0.0)
            .unit("probability")
            .text(
                    "Dropout probability of the output layer's inputs; the preset table applies it after every hidden layer.");
    public static final Key<Double> MODEL_L2 = key("model.l2", numberAtLeast(0), 0.0)
            .text(
                    "L2 regularisation lambda: lambda/2 times the squared norm of the weights is added to the loss. With the preset table, only the weights of bins and categories count.");
    public static final Key<Boolean> MODEL_VARIED = key("model.varied", flag(), false)
            .text(
                    "Whether the groups of the table preset differ in learning rate, regularisation and the encoding of numbers. Groups that harm the ensemble on the validation rows are then dropped.");
    public static final Key<Boolean> MODEL_BATCH_NORM = key("model.batch-norm", flag(), true)
            .text("Whether the convolutions of boffi-cnn are followed by batch normalisation.");
    public static final Key<BatchNormEvaluation> MODEL_BATCH_NORM_EVALUATION = choice(
                    "model.batch-norm-evaluation", BatchNormEvaluation.RUNNING)
            .text(
                    "Statistics that batch normalisation uses in evaluation: those of the evaluated minibatch, the running ones, or those of one pass over the training images.");

    public static final Key<List<String>> PYTHON_ARGUMENTS = key(
                    "python.arguments", listOf(text("name=value", text -> text.matches("(?s)\\w+=.*"))), List.of())
            .text(
                    "Keyword arguments of the function in model.python, such as \"width=256\"; a value that is not JSON is passed as text.");
    public static final Key<Integer> PYTHON_THREADS = key("python.threads", integerAtLeast(1), 1)
            .unit("threads")
            .text(
                    "Threads of PyTorch in each agent's Python worker. Another number rounds differently; give spark.task.cpus at least as many, and each further core prepares minibatches.");
    public static final Key<String> PYTHON_DEVICE = key(
                    "python.device",
                    text("auto, or a device of PyTorch such as cpu or cuda", text -> text.matches("[a-z]+(:\\d+)?")),
                    "auto")
            .text("Device of the Python workers; auto is the GPU that Spark assigns, and otherwise the CPU.")
            .free();
    public static final Key<Boolean> PYTHON_REPRODUCIBLE = key("python.reproducible", flag(), true)
            .text(
                    "Whether a run is rejected if gradients do not repeat, the saved model evaluates differently, or it resumes with another PyTorch. If you state true, an operator without a deterministic form is rejected too.")
            .free();

    public static final Key<Optional<String>> PYTHON_MAXIMIZE = optionalKey(
                    "python.maximize", text("a name", name -> !name.isEmpty()))
            .text(
                    "The model's own metric, or part of its loss, whose highest validation value selects the model and counts for selection.patience.");
    public static final Key<Optional<String>> PYTHON_MINIMIZE = optionalKey(
                    "python.minimize", text("a name", name -> !name.isEmpty()))
            .text("The same for a metric whose lowest value is the best.");

    public static final Key<DataFormat> DATA_FORMAT = choice("data.format", DataFormat.DIGITS)
            .text(
                    "Kind of data: the built-in UCI digits, IDX files (MNIST, EMNIST), CIFAR's binary files, one folder of images per class, Parquet with images, or any table of numeric, categorical and date columns (table). auto, the default with data.path, infers it from the file names.");
    public static final Key<Optional<String>> DATA_PATH = optionalKey("data.path", path())
            .text(
                    "Directory, archive (.zip, .tar.gz), table, or a pattern such as part-*.parquet, on any Hadoop file system; digits needs none.")
            .where(DATA_FORMAT, format -> format != DataFormat.DIGITS);
    public static final Key<Optional<String>> DATA_TEST_PATH = optionalKey("data.test-path", path())
            .text(
                    "Table or folder of the test examples; not needed if data.path contains files or folders named train and test.")
            .onlyWith(DATA_FORMAT, DataFormat.AUTO, DataFormat.FOLDER, DataFormat.PARQUET, DataFormat.TABLE);
    public static final Key<Optional<String>> DATA_TABLE = optionalKey(
                    "data.table", text("a table's name or a query", text -> !text.isBlank()))
            .text(
                    "Table of Spark's catalog, such as shop.customers, or an SQL query, instead of data.path; table only.")
            .onlyWith(DATA_FORMAT, DataFormat.TABLE);
    public static final Key<Optional<String>> DATA_READER = optionalKey(
                    "data.reader", text("a format that spark.read knows", text -> !text.isBlank()))
            .text(
                    "Format of data.path for spark.read.format; by default it is inferred from the file extension; table only.")
            .onlyWith(DATA_FORMAT, DataFormat.TABLE);
    public static final Key<List<String>> DATA_OPTIONS = key(
                    "data.options", listOf(text("name=value", text -> text.indexOf('=') > 0)), List.of())
            .text("Options of spark.read, such as \"sep=;\"; table only.")
            .onlyWith(DATA_FORMAT, DataFormat.TABLE);
    public static final Key<Detection> DATA_DETECTION = choice("data.detection", Detection.FULL)
            .text(
                    "How much is detected when a table is read; basic reads and splits it as runs without a reading.json did; table only.")
            .kept()
            .onlyWith(DATA_FORMAT, DataFormat.TABLE);
    public static final Key<List<String>> DATA_FEATURES = key(
                    "data.features",
                    listOf(text("a column, * for any letters, ! before what is left out", text -> !text.isBlank())),
                    List.of("*"))
            .text(
                    "Feature columns, as patterns applied in order: [\"*\", \"!id\"] selects all columns except id and the label, weight, split, entity and identifier columns; table only.")
            .onlyWith(DATA_FORMAT, DataFormat.TABLE);
    public static final Key<List<String>> DATA_COLUMN_KINDS = key(
                    "data.column-kinds",
                    listOf(text(
                            "COLUMN=KIND, where KIND is number, category, id, text, date or list",
                            text -> text.matches("(?s).+=\\s*(number|category|id|text|date|list)\\s*"))),
                    List.of())
            .text(
                    "How the table preset treats columns, such as [\"zip=category\", \"features[3]=id\"]; the kinds of all others are detected; table only.")
            .onlyWith(DATA_FORMAT, DataFormat.TABLE);
    public static final Key<List<String>> DATA_MONOTONE_CONSTRAINTS = key(
                    "data.monotone-constraints",
                    listOf(text("COLUMN=1, COLUMN=-1 or COLUMN=0", text -> text.matches("(?s).+=\\s*([-+]?1|0)\\s*"))),
                    List.of())
            .text(
                    "Columns in which the table preset's prediction never falls (1) or never rises (-1), such as [\"income=1\"]; table only.")
            .onlyWith(DATA_FORMAT, DataFormat.TABLE);
    public static final Key<Integer> DATA_BACKGROUND_ROWS = key("data.background-rows", integerFromTo(0, 1000), 24)
            .text(
                    "Made-up rows that a model of the table preset saves as the background of its contributions; 0 saves none; table only.")
            .free()
            .onlyWith(DATA_FORMAT, DataFormat.TABLE);
    public static final Key<Optional<String>> DATA_WEIGHT_COLUMN = optionalKey("data.weight-column", column())
            .text(
                    "Column of example weights for training, validation and all metrics. Rows of weight 0 are left out; table only.")
            .onlyWith(DATA_FORMAT, DataFormat.TABLE);
    public static final Key<Optional<String>> DATA_OFFSET_COLUMN = optionalKey("data.offset-column", column())
            .text(
                    "Column that is added to the network's output before the link function, like XGBoost's base margin; table only.")
            .onlyWith(DATA_FORMAT, DataFormat.TABLE);
    public static final Key<Optional<String>> DATA_EXPOSURE_COLUMN = optionalKey("data.exposure-column", column())
            .text(
                    "Column to which the prediction is proportional, such as the years insured, with the loss poisson, tweedie or gamma; table only.")
            .onlyWith(DATA_FORMAT, DataFormat.TABLE);
    public static final Key<Boolean> DATA_STANDARDIZE = key("data.standardize", flag(), true)
            .text(
                    "Whether numeric columns are scaled to mean 0 and standard deviation 1; false passes them on as they are, as token ids need. The preset table always scales; table only.")
            .onlyWith(DATA_FORMAT, DataFormat.TABLE)
            .where(MODEL_PRESET, preset -> preset != ModelPreset.TABLE && preset != ModelPreset.PYTHON);
    public static final Key<ClassWeights> DATA_CLASS_WEIGHTS = choice("data.class-weights", ClassWeights.NONE)
            .text("With balanced, rare classes count as much as common ones in training; table only.")
            .onlyWith(DATA_FORMAT, DataFormat.TABLE);
    public static final Key<Optional<String>> DATA_POSITIVE_CLASS = optionalKey(
                    "data.positive-class", text("a value of the label", name -> true))
            .text(
                    "Which of two classes the decision threshold, precision, recall, F1 and average precision refer to. By default it is true, yes, or 1 beside a smaller number, and otherwise the rarer class; with selection.threshold it is the second class. Table only.")
            .onlyWith(DATA_FORMAT, DataFormat.TABLE)
            .where(MODEL_LOSS, TrainingLoss::isOfClasses);
    public static final Key<Optional<String>> DATA_SPLIT_COLUMN = optionalKey("data.split-column", column())
            .text("Column that assigns each row to train, validation or test; table only.")
            .onlyWith(DATA_FORMAT, DataFormat.TABLE);
    public static final Key<Optional<String>> DATA_TIME_COLUMN = optionalKey("data.time-column", column())
            .text(
                    "Column of dates, timestamps or numbers. The newest rows are then held out for the test, and the next newest for validation. In a table it stays a feature.");
    public static final Key<Optional<String>> DATA_ENTITY_COLUMN = optionalKey("data.entity-column", column())
            .text(
                    "Column that names a customer, patient or other group, whose rows are then all in one part of the split. It is a feature only if data.features names it.");
    public static final Key<Optional<String>> DATA_ID_COLUMN = optionalKey("data.id-column", column())
            .text(
                    "Column that identifies a row. A random split then hashes it alone, and so survives changes to other columns. It is a feature only if data.features names it.");
    public static final Key<List<String>> DATA_VOCABULARIES = key(
                    "data.vocabularies",
                    listOf(text(
                            "COLUMN or COLUMN=VOCABULARY", text -> text.matches("[^=]*[^=\\s]\\s*(=\\s*\\w+\\s*)?"))),
                    List.<String>of())
            .text(
                    "Columns of ids, or of lists of ids, that a PyTorch model gets as indices. Columns that name the same vocabulary share it, as in [user, item, \"history=item\"].");
    public static final Key<Integer> DATA_VOCABULARY_MIN_COUNT = key("data.vocabulary-min-count", integerAtLeast(1), 1)
            .unit("occurrences")
            .text("An id that is rarer in the training rows gets the index 0, as unknown ids do.");
    public static final Key<Optional<String>> DATA_GROUP_COLUMN = optionalKey("data.group-column", column())
            .text(
                    "Column that names a query, series or other group, whose rows a PyTorch model gets together in one minibatch. Unless another split is stated, groups are held out whole.");
    public static final Key<Optional<String>> DATA_ORDER_COLUMN = optionalKey("data.order-column", column())
            .text("Column by which the rows within each group of data.group-column are sorted.");
    public static final Key<Optional<SplitBy>> DATA_SPLIT_BY = optionalKey("data.split-by", oneOf(SplitBy.class))
            .text(
                    "How rows are held out. The default follows the time or entity column, or the run in start.from, and is otherwise random. features hashes the label and the features, and none trains on all rows; these two are for tables only.");
    public static final Key<Double> DATA_TEST_FRACTION = key("data.test-fraction", numberFromTo(0, 1), 0.2)
            .unit("fraction")
            .text(
                    "Share of the examples held out for testing if the data has no test split; the same examples for all seeds.")
            .onlyWith(DATA_FORMAT, DataFormat.AUTO, DataFormat.FOLDER, DataFormat.PARQUET, DataFormat.TABLE);
    public static final Key<Decoding> DATA_DECODING = choice("data.decoding", Decoding.VIEWER)
            .text(
                    "How image files are read: as a viewer shows them, or basic, which ignores orientation, transparency, bits beyond 8 and label files.")
            .kept()
            .onlyWith(DATA_FORMAT, DataFormat.AUTO, DataFormat.FOLDER, DataFormat.PARQUET);
    public static final Key<String> DATA_IMAGE_COLUMN = key("data.image-column", column(), "image")
            .text("Column of the images; parquet only.")
            .onlyWith(DATA_FORMAT, DataFormat.AUTO, DataFormat.PARQUET);
    public static final Key<String> DATA_LABEL_COLUMN = key("data.label-column", column(), "label")
            .text(
                    "Label column: the class or the number to predict. For a folder of images it is a column of the CSV file of labels.");
    public static final Key<List<String>> DATA_LABEL_COLUMNS = key("data.label-columns", listOf(column()), List.of())
            .text("Several numeric label columns that one model predicts, instead of data.label-column; table only.")
            .onlyWith(DATA_FORMAT, DataFormat.TABLE);
    public static final Key<Optional<Integer>> DATA_CHANNELS = optionalKey("data.channels", integerAtLeast(1))
            .unit("channels")
            .text(
                    "Image channels, 1 for grey or 3 for colour. Required for a table of raw pixels; image files are converted.")
            .onlyWith(DATA_FORMAT, DataFormat.AUTO, DataFormat.FOLDER, DataFormat.PARQUET);
    public static final Key<Optional<Integer>> DATA_HEIGHT = optionalKey("data.height", integerAtLeast(1))
            .unit("pixels")
            .text("Image height. Required for a table of raw pixels; image files are resized.")
            .onlyWith(DATA_FORMAT, DataFormat.AUTO, DataFormat.FOLDER, DataFormat.PARQUET);
    public static final Key<Optional<Integer>> DATA_WIDTH = optionalKey("data.width", integerAtLeast(1))
            .unit("pixels")
            .text("Image width. Required for a table of raw pixels; image files are resized.")
            .onlyWith(DATA_FORMAT, DataFormat.AUTO, DataFormat.FOLDER, DataFormat.PARQUET);
    public static final Key<Optional<PixelOrder>> DATA_PIXEL_ORDER = optionalKey(
                    "data.pixel-order", oneOf(PixelOrder.class))
            .text(
                    "Order in a table of pixels: channel x height x width (channel-first, the default) or height x width x channel.")
            .onlyWith(DATA_FORMAT, DataFormat.AUTO, DataFormat.PARQUET);
    public static final Key<Optional<Integer>> DATA_CLASSES = optionalKey("data.classes", integerAtLeast(2))
            .unit("classes")
            .text(
                    "Number of classes, for labels that count from 0 or 1. The default is the number of distinct labels, and at least 10 for idx.")
            .onlyWith(
                    DATA_FORMAT,
                    DataFormat.AUTO,
                    DataFormat.IDX,
                    DataFormat.CIFAR100,
                    DataFormat.FOLDER,
                    DataFormat.PARQUET);
    public static final Key<Double> DATA_VALIDATION_FRACTION = key("data.validation-fraction", numberFromTo(0, 1), 0.2)
            .unit("fraction")
            .text("Share of the training examples held out for validation; for images it depends on the seed.");
    public static final Key<Assignment> DATA_ASSIGNMENT = choice("data.assignment", Assignment.PARTITION)
            .text(
                    "Whether each agent samples from its own partition of the training examples or from all of them (replicate).");
    public static final Key<Optional<Integer>> DATA_TRAIN_LIMIT = optionalKey("data.train-limit", integerAtLeast(1))
            .unit("images")
            .text("Maximum number of training images.");
    public static final Key<TrainDraw> DATA_TRAIN_DRAW = choice("data.train-draw", TrainDraw.FIRST)
            .text("Whether data.train-limit keeps the first images or a random sample, drawn from the seed.");
    public static final Key<Integer> DATA_CROP_PADDING = key("data.crop-padding", integerAtLeast(0), 0)
            .unit("pixels")
            .text(
                    "Augmentation: training images are shifted at random by up to this many pixels in each direction; 0 turns it off.")
            .where(DATA_FORMAT, format -> format != DataFormat.TABLE);
    public static final Key<Boolean> DATA_FLIP = key("data.flip", flag(), false)
            .text("Augmentation: whether training images are flipped horizontally at random.")
            .where(DATA_FORMAT, format -> format != DataFormat.TABLE);

    public static final Key<Double> DATA_ERASE = key("data.erase", numberFromTo(0, 1), 0.0)
            .unit("fraction")
            .text(
                    "Augmentation: a square at a random place of each training image is erased; its side is this share of the image's smaller side.")
            .where(DATA_FORMAT, format -> format != DataFormat.TABLE);
    public static final Key<Double> DATA_JITTER = key("data.jitter", numberFromTo(0, 1), 0.0)
            .text(
                    "Augmentation: the contrast of each training image changes by up to this share, and its brightness by up to this many standard deviations.")
            .where(DATA_FORMAT, format -> format != DataFormat.TABLE);
    public static final Key<List<Double>> DATA_AUGMENTATION_MULTIPLIERS = key(
                    "data.augmentation-multipliers", listOf(numberAtLeast(0)), List.of())
            .text("A factor on crop-padding, erase and jitter for each of the p agents; [] makes all equal.")
            .where(DATA_FORMAT, format -> format != DataFormat.TABLE);

    public static final Key<Integer> QUADRATIC_DIMENSION = key("quadratic.dimension", integerAtLeast(1), 1000)
            .unit("coordinates")
            .text("Independent coordinates of the noisy quadratic.");
    public static final Key<Double> QUADRATIC_CURVATURE =
            key("quadratic.curvature", numberAtLeast(0), 1.0).text("Curvature a of the loss a x^2 / 2.");
    public static final Key<Double> QUADRATIC_NOISE_VARIANCE = key("quadratic.noise-variance", numberAtLeast(0), 1.0)
            .text("Variance sigma^2 of the gradient of one example, in each coordinate.");
    public static final Key<Double> QUADRATIC_START = key("quadratic.start", number(), 1.0)
            .text(
                    "Initial value of every coordinate; with start = own the agents are evenly spaced between this value and its negative.");
    public static final Key<Integer> QUADRATIC_EXAMPLES = key("quadratic.examples", integerAtLeast(1), 10_000)
            .unit("examples")
            .text("Examples that count as one epoch of the noisy quadratic, which has no data of its own.");

    public static final Key<Double> EVALUATION_EVERY_EPOCHS = key("evaluation.every-epochs", numberAbove(0), 1.0)
            .unit("epochs")
            .text(
                    "Time between two evaluations of the reported model. A resumed run may change it, except with selection.keep = best or selection.patience, where it decides the result.")
            .free();
    public static final Key<Integer> EVALUATION_BATCH_SIZE = key("evaluation.batch-size", integerAtLeast(1), 256)
            .unit("examples")
            .text("Minibatch size in evaluation.")
            .onlyWith(PROBLEM, ProblemName.IMAGES);
    public static final Key<EvaluationOrder> EVALUATION_ORDER = choice("evaluation.order", EvaluationOrder.SHUFFLED)
            .text(
                    "Order of the validation and test images with model.batch-norm-evaluation = batch; stored gives too high an error unless the files are in random order.")
            .kept()
            .onlyWith(MODEL_BATCH_NORM_EVALUATION, BatchNormEvaluation.BATCH)
            .where(DATA_FORMAT, format -> format != DataFormat.TABLE);
    public static final Key<Boolean> EVALUATION_EACH_AGENT = key("evaluation.each-agent", flag(), false)
            .text(
                    "Whether each agent's own model is also evaluated on the validation split, for agents.csv; this costs p evaluations each time.")
            .free();
    public static final Key<Integer> EVALUATION_AGENTS_EVERY_EPOCHS = key(
                    "evaluation.agents-every-epochs", integerAtLeast(1), 1)
            .unit("epochs")
            .text(
                    "Time between two evaluations of each agent's own model, for sd-qsgd, the plateau schedule and each-agent. With data.assignment = replicate, an agent takes p epochs for one pass over the data.");

    public static final Key<KeptModel> SELECTION_KEEP = choice("selection.keep", KeptModel.LAST)
            .text(
                    "Model that the run delivers: the last one, or the best one, which has the lowest validation loss of all evaluations.");
    public static final Key<Boolean> SELECTION_REFIT = key("selection.refit", flag(), false)
            .text(
                    "Whether the run ends with a final training on all rows, held-out ones included. That model becomes the run's model; the held-out figures describe the first model. Table only.");
    public static final Key<Optional<Integer>> SELECTION_PATIENCE = optionalKey("selection.patience", integerAtLeast(0))
            .unit("evaluations")
            .text(
                    "Early stopping: the run ends after this many evaluations in a row without a lower validation loss; 0 never stops early. Only the table preset stops by default.");
    public static final Key<Double> SELECTION_MIN_IMPROVEMENT = key(
                    "selection.min-improvement", numberFromTo(0, 1), 0.0)
            .text("Fraction by which the validation loss must fall to renew selection.patience.");
    public static final Key<List<Integer>> SELECTION_GROUPS = key(
                    "selection.groups", listOf(integerAtLeast(0)), List.<Integer>of())
            .text(
                    "The groups, counted from 0, whose models are delivered. [] delivers all, or with model.varied those that the validation rows favour.");
    public static final Key<Integer> SELECTION_MODELS = key("selection.models", integerAtLeast(1), 1)
            .unit("models")
            .text(
                    "Number of best models that are delivered as one ensemble, which averages their predictions; more than 1 needs selection.keep = best.");
    public static final Key<SelectionMetric> SELECTION_METRIC = choice("selection.metric", SelectionMetric.LOSS)
            .text(
                    "Validation metric that takes the place of the loss in selection.keep = best and selection.patience.");
    public static final Key<Optional<Double>> SELECTION_THRESHOLD = optionalKey(
                    "selection.threshold", numberBetween(0, 1))
            .unit("probability")
            .text(
                    "Decision threshold: data.positive-class, or else the second of a table's two classes, is predicted from this probability on; null predicts the more probable one.");
    public static final Key<Optional<ThresholdMetric>> SELECTION_THRESHOLD_METRIC = optionalKey(
                    "selection.threshold-metric", oneOf(ThresholdMetric.class))
            .text("Chooses the decision threshold at which this metric is best on the validation rows.");
    public static final Key<List<Double>> SELECTION_QUANTILE_SHIFTS = key(
                    "selection.quantile-shifts", listOf(number()), List.<Double>of())
            .text(
                    "Amounts in the label's unit that are added to the predicted quantiles, in place of their calibration on the validation rows. The final training takes them from the tuning run, or else from the first model.");
    public static final Key<Double> PROBE_EVERY_EPOCHS = key("probe.every-epochs", numberAtLeast(0), 1.0)
            .unit("epochs")
            .text(
                    "Epochs between two measurements of distortion and gradient noise, each of which costs an agent p + 1 gradients; 0 turns them off.")
            .free();
    public static final Key<Integer> PROBE_BATCH_SIZE = key("probe.batch-size", integerAtLeast(1), 256)
            .unit("examples")
            .text(
                    "Size of the fixed probe batch, on which gradients at different parameters are compared; it is divided among the agents.")
            .free();
    public static final Key<Integer> THEORY_LANCZOS_STEPS = key("theory.lanczos-steps", integerAtLeast(0), 10)
            .unit("steps")
            .text(
                    "Lanczos steps that estimate the curvature before training, for theory.json. Each costs two probe gradients; 0 turns the estimate off.")
            .free();

    public static final Key<Integer> LOG_EVERY_ROUNDS = key("log.every-rounds", integerAtLeast(1), 1)
            .unit("rounds")
            .text(
                    "Rounds between two rows of rounds.csv, agents.csv and layers.csv; evaluated and probed rounds are logged too.")
            .free();

    public static final Key<Integer> CHECKPOINT_EVERY_ROUNDS = key("checkpoint.every-rounds", integerAtLeast(1), 500)
            .unit("rounds")
            .text("Rounds between two checkpoints in the run directory, from which a killed run can be resumed.")
            .free();
    public static final Key<Double> CHECKPOINT_EVERY_SECONDS = key("checkpoint.every-seconds", numberAtLeast(0), 30.0)
            .unit("seconds")
            .text(
                    "A round that ends this long after the last checkpoint or RDD checkpoint writes a new one. The interval grows if writing either kind would take more than a tenth of the time. Unless it is set, it shrinks after faults. 0 counts only rounds.")
            .free();
    public static final Key<Integer> CHECKPOINT_KEEP = key("checkpoint.keep", integerAtLeast(1), 2)
            .unit("checkpoints")
            .text("Number of checkpoints to keep. If the newest is damaged, a run resumes from the one before.")
            .free();

    public static final Key<Integer> LINEAGE_CUT_EVERY_ROUNDS = key("lineage.cut-every-rounds", integerAtLeast(1), 20)
            .unit("rounds")
            .text(
                    "Rounds between two RDD checkpoints, which limit what Spark recomputes after losing an executor; local mode needs none.")
            .free();

    public static final Key<DeadlineAction> DEADLINE_ACTION = choice("deadline.action", DeadlineAction.WAIT)
            .text(
                    "What happens when a round passes its deadline: wait, give up the late agents' executors (speculate), or continue without those agents (quorum-fraction), which is not reproducible.")
            .free();
    public static final Key<Double> DEADLINE_FACTOR = key("deadline.factor", numberAtLeast(1), 10.0)
            .text(
                    "Deadline of a round, as a multiple of the median of earlier rounds. After it, the log and the UI name the late agents.")
            .free();
    public static final Key<Double> DEADLINE_FLOOR_SECONDS = key("deadline.floor-seconds", numberAbove(0), 60.0)
            .unit("s")
            .text(
                    "Shortest deadline. Rounds that load data, or that have no median yet, may take 10 times as long. A Python worker without progress for that long is replaced.")
            .free();
    public static final Key<Double> DEADLINE_FRACTION = key("deadline.fraction", numberFromTo(0, 1), 0.5)
            .text("Share of the agents that must have reported before quorum-fraction continues without the others.")
            .free()
            .onlyWith(DEADLINE_ACTION, DeadlineAction.QUORUM_FRACTION);

    public static final Key<String> OUTPUT_DIR = key("output.dir", path(), "runs")
            .text("Directory in which the run's directory is created, on any Hadoop file system.")
            .free();

    public static final Key<Boolean> OUTPUT_MLFLOW = key("output.mlflow", flag(), true)
            .text(
                    "Whether the run is logged to MLflow, if the environment names a server or Python has an active run or experiment.")
            .free();

    public static final Key<LossName> SIMULATION_LOSS = choice("simulation.loss", LossName.WAVY_DOUBLE_WELL)
            .text(
                    "Loss that a simulation minimises; the formulas are in docs/simulations.md. With simulation.expression, the default is expression.");
    public static final Key<Optional<String>> SIMULATION_EXPRESSION = optionalKey(
                    "simulation.expression",
                    text(
                            "an expression in x1, x2, ... on one line",
                            text -> !text.isBlank() && text.chars().noneMatch(Character::isISOControl)))
            .text(
                    "Loss of simulation.loss = expression, in x1 to xd (x where d is 1) with + - * / ^ ( ), pi, e, sin, cos, tan, tanh, exp,"
                            + " log, sqrt, abs; x1^2 + 3*sin(x2).")
            .neededWith(SIMULATION_LOSS, LossName.EXPRESSION);
    public static final Key<Integer> SIMULATION_DIMENSION = key("simulation.dimension", integerAtLeast(1), 1)
            .unit("parameters")
            .text("Parameters d of the loss; wavy-double-well has 1, rosenbrock at least 2.");
    public static final Key<List<Double>> SIMULATION_GAINS = key(
                    "simulation.gains", listOf(numberAtLeast(0)), List.of(0.0, 0.1, 0.5, 1.0, 3.0, 10.0, 30.0, 80.0))
            .unit("1 / learning rate")
            .text(
                    "Coupling gains k; each is simulated from the same starts with the same noise. A given coupling.gain is the default.");
    public static final Key<Integer> SIMULATION_SIMULATIONS = key("simulation.simulations", integerAtLeast(1), 30)
            .unit("simulations")
            .text("Number of simulations per gain.");
    public static final Key<Integer> SIMULATION_STEPS = key("simulation.steps", integerAtLeast(1), 4000)
            .unit("steps")
            .text(
                    "Steps of each simulation. For schedules and periods, they count as so many epochs as the key epochs says.");
    public static final Key<Integer> SIMULATION_MEASURE_EVERY_STEPS = key(
                    "simulation.measure-every-steps", integerAtLeast(1), 100)
            .unit("steps")
            .text("Steps between two rows of curves.csv: loss of the quorum variable and spread of the agents.");
    public static final Key<Double> SIMULATION_LEARNING_RATE = key("simulation.learning-rate", numberAbove(0), 0.01)
            .unit("1 / step")
            .text("Learning rate eta at the start. A given learning-rate.initial is the default.");
    public static final Key<Optional<Integer>> SIMULATION_HALVE_EVERY_STEPS = optionalKey(
                    "simulation.halve-every-steps", integerAtLeast(1))
            .unit("steps")
            .text("Steps between two halvings of the learning rate; null keeps it constant.");
    public static final Key<Double> SIMULATION_LEARNING_RATE_FLOOR = key(
                    "simulation.learning-rate-floor", numberAtLeast(0), 0.0)
            .unit("1 / step")
            .text("The learning rate is not halved below this.");
    public static final Key<Double> SIMULATION_MOMENTUM = key("simulation.momentum", numberFromTo(0, 1), 0.0)
            .text("Nesterov's momentum delta; 0 for none. A given optimiser.momentum is the default.");
    public static final Key<Double> SIMULATION_NOISE = key("simulation.noise", numberAtLeast(0), 12.0)
            .unit("gradient")
            .text(
                    "Size w of the noise of each gradient coordinate: its half-width if it is uniform, and its standard deviation if it is Gaussian.");
    public static final Key<NoiseName> SIMULATION_NOISE_DISTRIBUTION =
            choice("simulation.noise-distribution", NoiseName.UNIFORM).text("Distribution of the gradient noise.");
    public static final Key<Double> SIMULATION_START = key("simulation.start", numberAtLeast(0), 3.0)
            .unit("parameter")
            .text("Half-width r of the interval in which agents start, uniformly in each coordinate.");
    public static final Key<Double> SIMULATION_SCALE =
            key("simulation.scale", number(), 0.02).text("Factor of the whole loss of the double wells.");
    public static final Key<Double> SIMULATION_QUARTIC =
            key("simulation.quartic", number(), 1.0).text("Coefficient of x^4 in the double wells.");
    public static final Key<Double> SIMULATION_QUADRATIC =
            key("simulation.quadratic", number(), -4.0).text("Coefficient of x^2 in the double wells.");
    public static final Key<Double> SIMULATION_LINEAR =
            key("simulation.linear", number(), 0.2).text("Coefficient of x in the double wells.");
    public static final Key<List<Double>> SIMULATION_AMPLITUDES = key(
                    "simulation.amplitudes", listOf(number(), 2), List.of(2.4, 1.2))
            .text(
                    "Amplitudes of the two sines of wavy-double-well; coupled-double-wells takes the first for its pairs, rastrigin for its"
                            + " cosine.");
    public static final Key<List<Double>> SIMULATION_FREQUENCIES = key(
                    "simulation.frequencies", listOf(number(), 2), List.of(20.0, 35.0))
            .unit("radians / parameter")
            .text("Frequencies of the sines; coupled-double-wells takes the first.");
    public static final Key<Double> SIMULATION_CURVATURE = key("simulation.curvature", number(), 1.0)
            .text("Curvature a of quadratic, a x^2 / 2; steepness of rosenbrock's valley, usually 100.");
    public static final Key<Double> SIMULATION_CROSS_SECTION = key("simulation.cross-section", number(), -1.4266)
            .unit("parameter")
            .text("Value of the third and further coordinates in landscape.csv.");

    private static final List<Key<?>> ALL = List.copyOf(DECLARED);
    private static final Map<String, Key<?>> BY_NAME = ALL.stream().collect(Collectors.toMap(Key::name, key -> key));

    /** What the keys of a whole section have an effect with. */
    private static final Map<String, Belonging> SECTIONS = Map.of(
            "model", Belonging.to(PROBLEM, ProblemName.IMAGES),
            "data", Belonging.to(PROBLEM, ProblemName.IMAGES),
            "python", Belonging.to(MODEL_PRESET, ModelPreset.PYTHON),
            "quadratic", Belonging.to(PROBLEM, ProblemName.QUADRATIC),
            "outer", Belonging.toRule(RuleTraits::hasOuterStep),
            "state-dependent", Belonging.toRule(rule -> rule.settings.reads("state-dependent")),
            "gem", Belonging.to(ALGORITHM, Algorithm.GEM),
            "topology", Belonging.to(ALGORITHM, Algorithm.DASGD),
            "link-delay", Belonging.to(ALGORITHM, Algorithm.DASGD));

    private Keys() {}

    /** Every key in the order of declaration. */
    public static List<Key<?>> all() {
        return ALL;
    }

    /** What a key has an effect with: what its section belongs to, then what it does itself. */
    static Stream<Belonging> belongings(Key<?> key) {
        return Stream.concat(Stream.ofNullable(SECTIONS.get(key.section())), key.belongings());
    }

    /** The key of this full name. */
    static Optional<Key<?>> find(String name) {
        return Optional.<Key<?>>ofNullable(BY_NAME.get(name)).or(() -> option(name));
    }

    /** Returns the key of a rule's option. Any name is one, because only the rule knows its options. */
    static Optional<Key<Optional<Object>>> option(String name) {
        return Optional.of(name)
                .filter(any -> name.startsWith(OPTION) && name.matches("rule\\.[A-Za-z][\\w-]*"))
                .map(any -> OPTIONS.computeIfAbsent(
                        name,
                        first -> new Key<>(name, optional(ValueType.numberOrWord()), Optional.empty())
                                .onlyWith(ALGORITHM, Algorithm.CUSTOM)));
    }

    /** Returns the options among these values, by name. */
    static List<Key<?>> options(Map<Key<?>, Object> given) {
        return given.keySet().stream()
                .filter(key ->
                        key.name().startsWith(OPTION) && !Optional.empty().equals(given.get(key)))
                .sorted(Comparator.comparing(Key::name))
                .toList();
    }

    private static <E extends Enum<E> & Choice> Key<E> choice(String name, E defaultValue) {
        return key(name, oneOf(defaultValue.getDeclaringClass()), defaultValue);
    }

    /** May be left out. */
    private static <T> Key<Optional<T>> optionalKey(String name, ValueType<T> type) {
        return key(name, optional(type), Optional.empty());
    }

    private static <T> Key<T> key(String name, ValueType<T> type, T defaultValue) {
        Key<T> key = new Key<>(name, type, defaultValue);
        DECLARED.add(key);
        return key;
    }

    private static ValueType<String> column() {
        return text("a column name", name -> !name.isBlank());
    }
}
