"""The configuration keys that are parameters of the estimators.

Generated from Keys.java by: mvn -q -pl common compile exec:java
"""

# ruff: noqa: E501
# fmt: off
from typing import Any, NamedTuple, TypedDict


class Key(NamedTuple):
    name: str
    keyword: str
    type: Any
    default: Any
    automatic: bool
    help: str


class Keywords(TypedDict, total=False):
    seed: int | None
    agents: int | None
    groups: int | None
    algorithm: str | None
    clock: str | None
    start: str | None
    batch_size: int | None
    batch_sizes: list[int] | None
    epochs: float | None
    rounds: int | None
    effort: str | None
    time_limit_seconds: float | None
    stop_after_round: int | None
    placement: str | None
    shuffle: str | None
    start_from: str | None
    start_from_unfinished: bool | None
    coupling_gain: float | None
    coupling_period: int | None
    coupling_period_rule: str | None
    coupling_period_from_epoch: float | None
    coupling_every_rounds: int | None
    coupling_schedule: str | None
    coupling_final_gain: float | None
    coupling_over_epochs: float | None
    coupling_velocity_gain: float | None
    coupling_beta_limit: float | None
    exchange_precision: str | None
    exchange_top_k: float | None
    exchange_delay: float | None
    quorum_filter: str | None
    quorum_damping: float | None
    quorum_saturation: float | None
    quorum_reported: str | None
    quorum_average: str | None
    quorum_average_weight: float | None
    quorum_average_from_epoch: float | None
    state_dependent_gains: str | None
    state_dependent_measure: str | None
    state_dependent_magnification: float | None
    state_dependent_spike_epochs: float | None
    state_dependent_relaxation: float | None
    state_dependent_others: str | None
    state_dependent_sharpness: float | None
    optimiser_name: str | None
    optimiser_momentum: float | None
    optimiser_beta2: float | None
    optimiser_epsilon: float | None
    optimiser_weight_decay: float | None
    service_time_distribution: str | None
    service_time_deviation: float | None
    service_time_multipliers: list[float] | None
    server_momentum: float | None
    server_damping_scale: float | None
    gem_momentum: float | None
    gem_kappa: float | None
    gem_clamp: bool | None
    gem_reference: str | None
    topology_graph: str | None
    topology_degree: int | None
    topology_file: str | None
    link_delay_distribution: str | None
    link_delay_mean: float | None
    link_delay_deviation: float | None
    link_delay_multipliers: list[float] | None
    gradient_clip_norm: float | None
    gradient_prefetch: bool | None
    learning_rate: float | None
    learning_rate_multipliers: list[float] | None
    learning_rate_warm_up_epochs: float | None
    learning_rate_schedule: str | None
    learning_rate_factor: float | None
    learning_rate_every_epochs: float | None
    learning_rate_over_epochs: float | None
    learning_rate_decay: float | None
    learning_rate_power: float | None
    learning_rate_plateau_divisors: list[float] | None
    learning_rate_plateau_epochs: int | None
    learning_rate_plateau_tolerance: float | None
    learning_rate_floor: float | None
    outer_form: str | None
    outer_learning_rate: float | None
    outer_momentum: float | None
    outer_beta2: float | None
    outer_epsilon: float | None
    model_preset: str | None
    model_file: str | None
    model_backend: str | None
    model_precision: str | None
    model_gpu_algorithms: str | None
    model_cpu_convolution: str | None
    model_hidden: list[int] | None
    model_channels: list[int] | None
    model_fully_connected: int | None
    model_width: int | None
    model_label_smoothing: float | None
    model_loss: str | None
    model_quantiles: list[float] | None
    model_tweedie_power: float | None
    model_dropout: float | None
    model_l2: float | None
    model_varied: bool | None
    model_batch_norm: bool | None
    model_batch_norm_evaluation: str | None
    column_kinds: list[str] | None
    monotone_constraints: list[str] | None
    background_rows: int | None
    class_weights: str | None
    positive_class: str | None
    time_column: str | None
    entity_column: str | None
    id_column: str | None
    split_by: str | None
    test_fraction: float | None
    channels: int | None
    height: int | None
    width: int | None
    pixel_order: str | None
    validation_fraction: float | None
    assignment: str | None
    crop_padding: int | None
    flip: bool | None
    erase: float | None
    jitter: float | None
    augmentation_multipliers: list[float] | None
    evaluation_every_epochs: float | None
    evaluation_batch_size: int | None
    evaluation_order: str | None
    evaluation_each_agent: bool | None
    evaluation_agents_every_epochs: int | None
    selection_keep: str | None
    selection_refit: bool | None
    selection_patience: int | None
    selection_min_improvement: float | None
    selection_groups: list[int] | None
    selection_models: int | None
    selection_metric: str | None
    selection_threshold: float | None
    selection_threshold_metric: str | None
    probe_every_epochs: float | None
    probe_batch_size: int | None
    theory_lanczos_steps: int | None
    log_every_rounds: int | None
    checkpoint_every_rounds: int | None
    checkpoint_every_seconds: float | None
    checkpoint_keep: int | None
    lineage_cut_every_rounds: int | None
    deadline_action: str | None
    deadline_factor: float | None
    deadline_floor_seconds: float | None
    deadline_fraction: float | None
    output_dir: str | None
    output_mlflow: bool | None
    rule: list[str] | dict[str, Any] | None
    behaviour: int | None
    model_tensor_layout: str | None


# From so many trained parameters on, a model is large.
LARGE = 1000000

KEYS = (
    Key("seed", "seed", int, 1, False, "Seed of all random numbers; the same seed gives reproducible results. Allowed: a whole number >= -2^63 and < 2^63."),
    Key("agents", "agents", int, 4, False, "Number p of agents, the replicas of the model that are trained together. If neither it nor a coupling is set, the table preset chooses it from the task slots, rows and memory instead of using the default. QuorumTorch does so unless the coupling is stated in full. Unit: agents. Allowed: a whole number >= 1 and < 2^31."),
    Key("groups", "groups", int, None, True, "Number of groups, a divisor of agents. Agent i is coupled only within group i mod groups, and the delivered model averages the groups' predictions. Unit: groups. Allowed: a whole number >= 1 and < 2^31."),
    Key("algorithm", "algorithm", str, None, True, "How agents are coupled. They are pulled towards their mean (qsgd), a filtered mean (easgd) or the better agents (sd-qsgd), or are not coupled (none). local-sgd, lookahead, slowmo, bmuf and diloco use an outer optimiser, and spectral a nonlinear filter. The others are asynchronous; see docs/algorithms.md. A class is your own rule, whose options are in the section rule; see docs/rules.md. Allowed: one of qsgd, easgd, sd-qsgd, none, local-sgd, lookahead, slowmo, bmuf, diloco, downpour, mdownpour, agn, adag, dynsgd, staleness-aware, worst-case, worst-case-decay, gem, dasgd, spectral, or the full name of a class."),
    Key("clock", "clock", str, "none", False, "Synchronous training (none), or asynchronous training with a parameter server. The order of updates is then simulated (virtual, the default of asynchronous algorithms) or measured and recorded (real). Allowed: one of none, virtual, real."),
    Key("start", "start", str, None, True, "Whether all agents share their initial parameters (common) or each has its own; with several groups, each group has its own. Allowed: one of common, own."),
    Key("batch-size", "batch_size", int, None, True, "Minibatch size of each agent. Unit: examples. Allowed: a whole number >= 1 and < 2^31."),
    Key("batch-sizes", "batch_sizes", list[int], [], False, "A separate minibatch size for each of the p agents; [] uses batch-size for all. Unit: examples. Allowed: a list, each element a whole number >= 1 and < 2^31."),
    Key("epochs", "epochs", float, None, True, "Length of the run. In one epoch all agents together process as many examples as the training split has. Unit: epochs. Allowed: a finite number > 0."),
    Key("rounds", "rounds", int, None, False, "Length of the run in rounds; overrides epochs. Unit: rounds. Allowed: null or a whole number >= 1 and < 2^31."),
    Key("effort", "effort", str, "default", False, "How much time the table preset spends on accuracy. It changes only the settings that the preset chooses. Allowed: one of fast, default, best."),
    Key("time-limit-seconds", "time_limit_seconds", float, None, False, "Training ends with the first exchange after this time, and delivers its model as usual. Reading the data and saving the model are not counted. Unit: seconds. Allowed: null or a finite number > 0."),
    Key("stop-after-round", "stop_after_round", int, None, False, "Training ends after this round, with the schedules of the whole run. This repeats a run that time-limit-seconds has ended. Unit: rounds. Allowed: null or a whole number >= 1 and < 2^31."),
    Key("placement", "placement", str, "auto", False, "Where agents compute; it does not change the result. packed: all in one JVM (the driver in local mode, otherwise one executor task). spread: one task per agent, which sends its parameters to the driver. sharded: the parameters stay on the executors, in slices. auto packs in local mode and for small runs of a batch that do not read a table, and shards on a cluster if memory or task slots are short, or if that is faster. It shards a large PyTorch model in local mode too. Allowed: one of auto, spread, packed, sharded."),
    Key("shuffle", "shuffle", str, "auto", False, "How the rows of a table are ordered in each epoch: stored keeps a permutation in up to 12 bytes of heap per row; auto does the same for up to 67,108,864 rows of all agents together, and above that computes another permutation that needs no memory; blocks shuffles blocks of 32,768 rows and the rows within each, for rows that do not fit into memory, and is what auto means for a new run of a preset on more than 1 GiB of rows. Allowed: one of auto, stored, blocks."),
    Key("start.from", "start_from", str, None, False, "Warm start: the directory of a finished run, whose model replaces start = common. In batch --date, last-night finds the run. Parameter tensors, columns, classes and labels are matched by name. Allowed: null or a path."),
    Key("start-from-unfinished", "start_from_unfinished", bool, False, False, "Whether start.from may name a run that was interrupted, stopped or has diverged. Allowed: true or false."),
    Key("coupling.gain", "coupling_gain", float, 1.0, False, "Coupling gain k. An exchange moves an agent towards the quorum variable by the fraction alpha = k x the agents' smallest learning rate, or the initial one in steered rounds. Unit: 1 / learning rate. Allowed: a finite number >= 0."),
    Key("coupling.period", "coupling_period", int, None, True, "Number tau of local steps per round or, in asynchronous training, between an agent's exchanges. Unit: local steps. Allowed: a whole number >= 1 and < 2^31."),
    Key("coupling.period-rule", "coupling_period_rule", str, None, True, "How the steps are divided among the rounds, whose mean length stays coupling.period: equally (fixed), by the inverse square of the learning rate (quadratic), or by the agents' measured spread, which then also scales the outer step (spread). With steered, rounds begin short and grow up to coupling.period while the training loss improves and, with a gain, the spread is small. steered-fixed steers everything but their length. Allowed: one of fixed, quadratic, spread, steered, steered-fixed."),
    Key("coupling.period-from-epoch", "coupling_period_from_epoch", float, 0.0, False, "Epoch from which coupling.period applies; until then agents exchange at every step (post-local SGD). Unit: epochs. Allowed: a finite number >= 0."),
    Key("coupling.every-rounds", "coupling_every_rounds", int, 1, False, "Number of rounds per exchange. Logging, evaluation and checkpoints can also happen in the rounds between. A run always ends with an exchange. Unit: rounds. Allowed: a whole number >= 1 and < 2^31."),
    Key("coupling.schedule", "coupling_schedule", str, "constant", False, "Schedule of the gain: constant, or linear or exponential from gain to final-gain within over-epochs. Allowed: one of constant, linear, exponential."),
    Key("coupling.final-gain", "coupling_final_gain", float, None, False, "Gain at the end of the schedule; required by linear, and by exponential, for which it must be positive. Unit: 1 / learning rate. Allowed: null or a finite number >= 0."),
    Key("coupling.over-epochs", "coupling_over_epochs", float, None, False, "Epochs until the gain reaches final-gain; required by linear and exponential. Unit: epochs. Allowed: null or a finite number > 0."),
    Key("coupling.velocity-gain", "coupling_velocity_gain", float, 0.0, False, "Gain k2 that pulls an agent's momentum towards the mean momentum; 0 couples only the parameters. Requires an optimiser with momentum. Unit: 1 / learning rate. Allowed: a finite number >= 0."),
    Key("coupling.beta-limit", "coupling_beta_limit", float, None, False, "Keeps beta = learning rate x gain x agents at or below this number; EASGD of many agents is unstable above about 2. Allowed: null or a finite number > 0."),
    Key("exchange.precision", "exchange_precision", str, "float32", False, "Number format of the updates that agents send: 4, 2 or 1 bytes per parameter. Rounding errors are sent later (error feedback). The quorum variable returns in the same format, or in bfloat16 with top-k alone. Allowed: one of float32, bfloat16, int8."),
    Key("exchange.top-k", "exchange_top_k", float, 1.0, False, "Share of its update that an agent sends per round: the largest entries, at 2 extra bytes each. The rest is sent later. Unit: share of the parameters. Allowed: a finite number > 0 and <= 1."),
    Key("exchange.delay", "exchange_delay", float, 0.0, False, "Steps that an agent takes after sending its parameters, while a sharded run exchanges them. It adds their progress to the next quorum variable. Large PyTorch models get 0.25 where that costs little. Unit: share of a round's steps. Allowed: a finite number >= 0 and < 0.5."),
    Key("quorum.filter", "quorum_filter", str, "low-pass", False, "Dynamics of easgd's quorum variable: first order (low-pass), second order in time, or with a largest step (saturating). Allowed: one of low-pass, second-order, saturating."),
    Key("quorum.damping", "quorum_damping", float, 1.0, False, "Damping ratio zeta of the second-order filter; 1 is critical damping. Allowed: a finite number > 0."),
    Key("quorum.saturation", "quorum_saturation", float, None, False, "Largest step of the quorum variable per round; required by the saturating filter. Unit: length in parameter space. Allowed: null or a finite number > 0."),
    Key("quorum.reported", "quorum_reported", str, "quorum", False, "Parameters that are evaluated and saved: the quorum variable, or the agents' mean (centre). docs/runs.md has the default of each model. Allowed: one of quorum, centre."),
    Key("quorum.average", "quorum_average", str, None, True, "Averages the reported parameters over all rounds (polyak), over the last tenth to fifth of those so far (recent), or with a fixed weight (exponential). This affects the evaluated and saved model, but not training. Allowed: one of none, exponential, polyak, recent."),
    Key("quorum.average-weight", "quorum_average_weight", float, None, True, "Weight of the old value in the average; exponential only. Allowed: a finite number >= 0 and < 1."),
    Key("quorum.average-from-epoch", "quorum_average_from_epoch", float, None, True, "Epoch at which averaging starts. Unit: epochs. Allowed: a finite number >= 0."),
    Key("state-dependent.gains", "state_dependent_gains", str, "spiking", False, "Gains of sd-qsgd: the best agent's gain spikes after each evaluation of the agents (spiking), or every gain follows its agent's success. Allowed: one of spiking, success."),
    Key("state-dependent.measure", "state_dependent_measure", str, "validation-loss", False, "Metric by which sd-qsgd ranks the agents, every evaluation.agents-every-epochs; train-loss is that of the agent's last round. Allowed: one of validation-loss, validation-error, train-loss."),
    Key("state-dependent.magnification", "state_dependent_magnification", float, 2.0, False, "Magnification A of a spike: the mean gain begins at A k. For spiking. Allowed: a finite number > 0."),
    Key("state-dependent.spike-epochs", "state_dependent_spike_epochs", float, 0.25, False, "Length T of a spike, after which all gains are k. For spiking. Unit: epochs. Allowed: a finite number > 0."),
    Key("state-dependent.relaxation", "state_dependent_relaxation", float, 10.0, False, "How far a spike relaxes, r T: over its length it falls by a factor e^-relaxation. For spiking. Allowed: a finite number > 0."),
    Key("state-dependent.others", "state_dependent_others", str, "relaxing", False, "Gains of the other agents during a spike: they rise from 0 to k (relaxing), or keep the total constant. For spiking. Allowed: one of relaxing, constant-total."),
    Key("state-dependent.sharpness", "state_dependent_sharpness", float, 10.0, False, "Sharpness s: gains are proportional to exp(-s measure) and have mean k. For success. Unit: 1 / measure. Allowed: a finite number >= 0."),
    Key("optimiser.name", "optimiser_name", str, None, True, "Optimiser of each agent's local steps; python is the one that model.python provides, or else PyTorch's AdamW, and is the usual default for such a model. Allowed: one of sgd, heavy-ball, nesterov, adam, adamw, python."),
    Key("optimiser.momentum", "optimiser_momentum", float, None, True, "Momentum of heavy-ball and nesterov, or beta1 of adam and adamw. With sgd the default is 0. Allowed: a finite number >= 0 and < 1."),
    Key("optimiser.beta2", "optimiser_beta2", float, None, True, "Decay rate beta2 of Adam's mean of squared gradients; 0.95 with algorithm = diloco. Allowed: a finite number >= 0 and < 1."),
    Key("optimiser.epsilon", "optimiser_epsilon", float, None, True, "Epsilon in the denominator of Adam's update. Allowed: a finite number > 0."),
    Key("optimiser.weight-decay", "optimiser_weight_decay", float, None, True, "Decoupled weight decay of adamw. Each step shrinks weights, but not biases or normalisation parameters, by learning rate x this value; 0.1 with algorithm = diloco. Unit: 1 / learning rate. Allowed: a finite number >= 0."),
    Key("service-time.distribution", "service_time_distribution", str, "constant", False, "Distribution of an agent's simulated time between two exchanges on the virtual clock; its mean is 1. Allowed: one of constant, exponential, log-normal."),
    Key("service-time.deviation", "service_time_deviation", float, 0.5, False, "Standard deviation of the logarithm of a log-normal service time. Allowed: a finite number > 0."),
    Key("service-time.multipliers", "service_time_multipliers", list[float], [], False, "A factor on the service times of each of the p agents, large for a straggler; [] makes all equal. Allowed: a list, each element a finite number > 0."),
    Key("server.momentum", "server_momentum", float, 0.9, False, "Momentum of the parameter server in mdownpour, whose agents have none. Allowed: a finite number >= 0 and < 1."),
    Key("server.damping-scale", "server_damping_scale", float, 1.0E-4, False, "Scale gamma of adag. An update is halved in coordinates that have moved by sqrt(gamma) since the agent read them. Unit: square of a parameter. Allowed: a finite number > 0."),
    Key("gem.momentum", "gem_momentum", float, 0.9, False, "Momentum mu of gem, which scales updates so that the server's parameters move as under SGD with momentum. Allowed: a finite number >= 0 and < 1."),
    Key("gem.kappa", "gem_kappa", float, 1.0, False, "Scale kappa of the move that gem matches; the paper calls 2 a good value and 4 too large. Allowed: a finite number > 0."),
    Key("gem.clamp", "gem_clamp", bool, True, False, "Whether gem limits its scaling factors to between 0 and 5, as the authors' code does but their paper does not. Allowed: true or false."),
    Key("gem.reference", "gem_reference", str, "before-commit", False, "Whether gem measures the server's movement from before the agent's last commit, as the authors' code does, or from after it. Allowed: one of before-commit, after-commit."),
    Key("topology.graph", "topology_graph", str, "all-to-all", False, "Graph along which the agents of dasgd send gradients; if it is not complete, agents forward them. Allowed: one of all-to-all, ring, torus, random-regular, file."),
    Key("topology.degree", "topology_degree", int, 3, False, "Neighbours per agent in a random-regular graph, which is drawn from the seed. It must be below p, and p x degree must be even. Unit: agents. Allowed: a whole number >= 2 and < 2^31."),
    Key("topology.file", "topology_file", str, None, False, "File with one link per line, as two agent numbers counted from 0, on any Hadoop file system; required by topology.graph = file. Allowed: null or a path."),
    Key("link-delay.distribution", "link_delay_distribution", str, "constant", False, "Distribution of the simulated delay of a link in dasgd. Allowed: one of constant, exponential, log-normal."),
    Key("link-delay.mean", "link_delay_mean", float, 0.0, False, "Mean delay of a link; with 0, messages arrive at once. Unit: mean service times. Allowed: a finite number >= 0."),
    Key("link-delay.deviation", "link_delay_deviation", float, 0.5, False, "Standard deviation of the logarithm of a log-normal delay. Allowed: a finite number > 0."),
    Key("link-delay.multipliers", "link_delay_multipliers", list[float], [], False, "A factor on the delays of what each of the p agents sends or forwards; [] makes all equal. Allowed: a list, each element a finite number > 0."),
    Key("gradient.clip-norm", "gradient_clip_norm", float, None, False, "Gradient clipping: a gradient with a larger norm is scaled down to this one. null turns it off. Allowed: null or a finite number > 0."),
    Key("gradient.prefetch", "gradient_prefetch", bool, True, False, "Whether an agent starts its next gradient while the driver completes the round. It does not change the result, costs two vectors per agent, and has no effect in steered rounds or with local SGD, DiLoCo and their relatives. Allowed: true or false."),
    Key("learning-rate.initial", "learning_rate", float, None, True, "Learning rate eta at the beginning of the run. Allowed: a finite number > 0."),
    Key("learning-rate.multipliers", "learning_rate_multipliers", list[float], [], False, "A factor on the learning rate of each of the p agents; [] makes all equal. Allowed: a list, each element a finite number > 0."),
    Key("learning-rate.warm-up-epochs", "learning_rate_warm_up_epochs", float, None, True, "Epochs of linear warm-up of the learning rate. Unit: epochs. Allowed: a finite number >= 0."),
    Key("learning-rate.schedule", "learning_rate_schedule", str, None, True, "Learning rate schedule. step multiplies the rate by factor at intervals of every-epochs; plateau divides it when an agent's validation loss stalls. Allowed: one of constant, step, cosine, inverse-time, plateau."),
    Key("learning-rate.factor", "learning_rate_factor", float, None, False, "Factor by which the step schedule multiplies the rate; required by step. Allowed: null or a finite number > 0 and < 1."),
    Key("learning-rate.every-epochs", "learning_rate_every_epochs", float, None, False, "Epochs between two changes of the rate; required by step. Unit: epochs. Allowed: null or a finite number > 0."),
    Key("learning-rate.over-epochs", "learning_rate_over_epochs", float, None, True, "Epochs until the cosine schedule reaches learning-rate.floor; required by cosine. Unit: epochs. Allowed: null or a finite number > 0."),
    Key("learning-rate.decay", "learning_rate_decay", float, None, False, "Decay c of inverse-time: initial / (1 + c epoch)^power; needed by inverse-time. Unit: 1 / epoch. Allowed: null or a finite number > 0."),
    Key("learning-rate.power", "learning_rate_power", float, 1.0, False, "Exponent of the inverse-time schedule. Allowed: a finite number > 0."),
    Key("learning-rate.plateau-divisors", "learning_rate_plateau_divisors", list[float], [5.0, 2.0, 2.0], False, "Divisors of an agent's learning rate at its first plateau, its second, and so on. Allowed: a list, each element a finite number > 1."),
    Key("learning-rate.plateau-epochs", "learning_rate_plateau_epochs", int, 5, False, "Epochs without a change in the agent's validation loss that count as a plateau; rounded up to a multiple of evaluation.agents-every-epochs. Unit: epochs. Allowed: a whole number >= 1 and < 2^31."),
    Key("learning-rate.plateau-tolerance", "learning_rate_plateau_tolerance", float, 0.01, False, "Smallest relative change of the loss, up or down, that ends a plateau. Unit: fraction. Allowed: a finite number > 0."),
    Key("learning-rate.floor", "learning_rate_floor", float, 0.0, False, "Final learning rate of the step and cosine schedules, before warm-up and learning-rate.multipliers are applied. Allowed: a finite number >= 0."),
    Key("outer.form", "outer_form", str, "nesterov", False, "Outer optimiser, which updates the quorum variable after a round. adam is FedAdam, and slowmo is heavy-ball in units of the agents' learning rate. The default shown is diloco's; it is slowmo for slowmo, and heavy-ball for lookahead and bmuf. Allowed: one of heavy-ball, slowmo, nesterov, nbm, adam."),
    Key("outer.learning-rate", "outer_learning_rate", float, None, True, "Outer learning rate nu; 1 applies the agents' mean update unscaled. The default shown is diloco's; it is 0.5 for lookahead, 1 for slowmo and bmuf, and 0.1 for outer.form = adam. Allowed: a finite number > 0."),
    Key("outer.momentum", "outer_momentum", float, None, True, "Outer momentum m. The default shown is diloco's; it is 0 for lookahead, 0.5 for slowmo and 0.875 for bmuf. Allowed: a finite number >= 0 and < 1."),
    Key("outer.beta2", "outer_beta2", float, 0.99, False, "Decay rate beta2 of the outer Adam, whose beta1 is outer.momentum. Allowed: a finite number >= 0 and < 1."),
    Key("outer.epsilon", "outer_epsilon", float, 1.0E-9, False, "Epsilon in the denominator of the outer Adam's update. Allowed: a finite number > 0."),
    Key("model.preset", "model_preset", str, "table", False, "Network to train. The preset table is the one for tables; from the data, it chooses every training setting that you do not give (docs/tables.md). The value file, the default once model.file is given, takes the network from there. Allowed: one of mlp, lenet, boffi-cnn, file, table, python, resnet."),
    Key("model.file", "model_file", str, None, False, "Your own network: a Deeplearning4j MultiLayerConfiguration as JSON or, with model.backend = torch, a TorchScript file. Allowed: null or a path."),
    Key("model.backend", "model_backend", str, None, True, "Library that computes the gradients: Deeplearning4j, libtorch or plain Java. Java supports only the preset table, whose default it is; the preset resnet needs and defaults to libtorch. The other presets default to libtorch if it can use the GPUs that Spark grants. Allowed: one of dl4j, torch, java."),
    Key("model.precision", "model_precision", str, "float32", False, "Precision of the layers' multiplications; bfloat16 needs a preset and model.backend = torch. Everything else is float32. Allowed: one of float32, bfloat16."),
    Key("model.gpu-algorithms", "model_gpu_algorithms", str, "deterministic", False, "Whether libtorch uses cuDNN's deterministic or its fastest convolutions on a GPU. It applies to all runs of an application. Allowed: one of deterministic, fast."),
    Key("model.cpu-convolution", "model_cpu_convolution", str, "auto", False, "Algorithm of a preset's convolutions while libtorch trains in float32 on a CPU; auto chooses by the processor (docs/images.md). They round differently. Allowed: one of auto, winograd, direct."),
    Key("model.hidden", "model_hidden", list[int], None, True, "Widths of the hidden layers of the presets mlp and table; [] gives a linear model. Unit: units. Allowed: a list, each element a whole number >= 1 and < 2^31."),
    Key("model.channels", "model_channels", list[int], [64, 128, 64], False, "Channels of the three convolutions of boffi-cnn. Unit: channels. Allowed: a list of 3, each element a whole number >= 1 and < 2^31."),
    Key("model.fully-connected", "model_fully_connected", int, 256, False, "Width of the fully connected layer of boffi-cnn. Unit: units. Allowed: a whole number >= 1 and < 2^31."),
    Key("model.width", "model_width", int, 32, False, "Channels of the first stage of resnet. Each further stage doubles them, and the work grows with the square. Unit: channels. Allowed: a whole number >= 1 and < 2^31."),
    Key("model.label-smoothing", "model_label_smoothing", float, 0.0, False, "Share of an image's target that training spreads evenly over all classes. Validation and test losses are not smoothed. Unit: fraction. Allowed: a finite number >= 0 and < 1."),
    Key("model.loss", "model_loss", str, None, True, "Loss function: cross-entropy for classification. For tables also squared, absolute, huber or quantile for numbers, poisson for counts, tweedie or gamma for amounts, and logistic for labels from 0 to 1. Allowed: one of cross-entropy, squared, absolute, huber, poisson, tweedie, gamma, quantile, logistic."),
    Key("model.quantiles", "model_quantiles", list[float], [0.1, 0.5, 0.9], False, "Levels of the predicted quantiles, in rising order. Allowed: a list, each element a finite number > 0 and < 1."),
    Key("model.tweedie-power", "model_tweedie_power", float, 1.5, False, "Power of the mean to which the variance is proportional: near 1 for counts, near 2 for gamma. Allowed: a finite number > 1 and < 2."),
    Key("model.dropout", "model_dropout", float, None, True, "Dropout probability of the output layer's inputs; the preset table applies it after every hidden layer. Unit: probability. Allowed: a finite number >= 0 and < 1."),
    Key("model.l2", "model_l2", float, None, True, "L2 regularisation lambda: lambda/2 times the squared norm of the weights is added to the loss. With the preset table, only the weights of bins and categories count. Allowed: a finite number >= 0."),
    Key("model.varied", "model_varied", bool, None, True, "Whether the groups of the table preset differ in learning rate, regularisation and the encoding of numbers. Groups that harm the ensemble on the validation rows are then dropped. Allowed: true or false."),
    Key("model.batch-norm", "model_batch_norm", bool, True, False, "Whether the convolutions of boffi-cnn are followed by batch normalisation. Allowed: true or false."),
    Key("model.batch-norm-evaluation", "model_batch_norm_evaluation", str, "running", False, "Statistics that batch normalisation uses in evaluation: those of the evaluated minibatch, the running ones, or those of one pass over the training images. Allowed: one of batch, running, recalibrated."),
    Key("data.column-kinds", "column_kinds", list[str], [], False, "How the table preset treats columns, such as [\"zip=category\", \"features[3]=id\"]; the kinds of all others are detected; table only. Allowed: a list, each element COLUMN=KIND, where KIND is number, category, id, text, date or list."),
    Key("data.monotone-constraints", "monotone_constraints", list[str], [], False, "Columns in which the table preset's prediction never falls (1) or never rises (-1), such as [\"income=1\"]; table only. Allowed: a list, each element COLUMN=1, COLUMN=-1 or COLUMN=0."),
    Key("data.background-rows", "background_rows", int, 24, False, "Made-up rows that a model of the table preset saves as the background of its contributions; 0 saves none; table only. Allowed: a whole number from 0 to 1000."),
    Key("data.class-weights", "class_weights", str, "none", False, "With balanced, rare classes count as much as common ones in training; table only. Allowed: one of none, balanced."),
    Key("data.positive-class", "positive_class", str, None, False, "Which of two classes the decision threshold, precision, recall, F1 and average precision refer to. By default it is true, yes, or 1 beside a smaller number, and otherwise the rarer class; with selection.threshold it is the second class. Table only. Allowed: null or a value of the label."),
    Key("data.time-column", "time_column", str, None, False, "Column of dates, timestamps or numbers. The newest rows are then held out for the test, and the next newest for validation. In a table it stays a feature. Allowed: null or a column name."),
    Key("data.entity-column", "entity_column", str, None, False, "Column that names a customer, patient or other group, whose rows are then all in one part of the split. It is a feature only if data.features names it. Allowed: null or a column name."),
    Key("data.id-column", "id_column", str, None, False, "Column that identifies a row. A random split then hashes it alone, and so survives changes to other columns. It is a feature only if data.features names it. Allowed: null or a column name."),
    Key("data.split-by", "split_by", str, None, False, "How rows are held out. The default follows the time or entity column, or the run in start.from, and is otherwise random. features hashes the label and the features, and none trains on all rows; these two are for tables only. Allowed: null or one of random, time, entity, features, none."),
    Key("data.test-fraction", "test_fraction", float, 0.0, False, "Share of the examples held out for testing if the data has no test split; the same examples for all seeds. Unit: fraction. Allowed: a finite number >= 0 and < 1."),
    Key("data.channels", "channels", int, None, True, "Image channels, 1 for grey or 3 for colour. Required for a table of raw pixels; image files are converted. Unit: channels. Allowed: null or a whole number >= 1 and < 2^31."),
    Key("data.height", "height", int, None, True, "Image height. Required for a table of raw pixels; image files are resized. Unit: pixels. Allowed: null or a whole number >= 1 and < 2^31."),
    Key("data.width", "width", int, None, True, "Image width. Required for a table of raw pixels; image files are resized. Unit: pixels. Allowed: null or a whole number >= 1 and < 2^31."),
    Key("data.pixel-order", "pixel_order", str, None, True, "Order in a table of pixels: channel x height x width (channel-first, the default) or height x width x channel. Allowed: null or one of channel-first, channel-last."),
    Key("data.validation-fraction", "validation_fraction", float, 0.2, False, "Share of the training examples held out for validation; for images it depends on the seed. Unit: fraction. Allowed: a finite number >= 0 and < 1."),
    Key("data.assignment", "assignment", str, "partition", False, "Whether each agent samples from its own partition of the training examples or from all of them (replicate). Allowed: one of partition, replicate."),
    Key("data.crop-padding", "crop_padding", int, None, True, "Augmentation: training images are shifted at random by up to this many pixels in each direction; 0 turns it off. Unit: pixels. Allowed: a whole number >= 0 and < 2^31."),
    Key("data.flip", "flip", bool, None, True, "Augmentation: whether training images are flipped horizontally at random. Allowed: true or false."),
    Key("data.erase", "erase", float, None, True, "Augmentation: a square at a random place of each training image is erased; its side is this share of the image's smaller side. Unit: fraction. Allowed: a finite number >= 0 and < 1."),
    Key("data.jitter", "jitter", float, None, True, "Augmentation: the contrast of each training image changes by up to this share, and its brightness by up to this many standard deviations. Allowed: a finite number >= 0 and < 1."),
    Key("data.augmentation-multipliers", "augmentation_multipliers", list[float], None, True, "A factor on crop-padding, erase and jitter for each of the p agents; [] makes all equal. Allowed: a list, each element a finite number >= 0."),
    Key("evaluation.every-epochs", "evaluation_every_epochs", float, None, True, "Time between two evaluations of the reported model. A resumed run may change it, except with selection.keep = best or selection.patience, where it decides the result. Unit: epochs. Allowed: a finite number > 0."),
    Key("evaluation.batch-size", "evaluation_batch_size", int, 256, False, "Minibatch size in evaluation. Unit: examples. Allowed: a whole number >= 1 and < 2^31."),
    Key("evaluation.order", "evaluation_order", str, "shuffled", False, "Order of the validation and test images with model.batch-norm-evaluation = batch; stored gives too high an error unless the files are in random order. Allowed: one of shuffled, stored."),
    Key("evaluation.each-agent", "evaluation_each_agent", bool, False, False, "Whether each agent's own model is also evaluated on the validation split, for agents.csv; this costs p evaluations each time. Allowed: true or false."),
    Key("evaluation.agents-every-epochs", "evaluation_agents_every_epochs", int, 1, False, "Time between two evaluations of each agent's own model, for sd-qsgd, the plateau schedule and each-agent. With data.assignment = replicate, an agent takes p epochs for one pass over the data. Unit: epochs. Allowed: a whole number >= 1 and < 2^31."),
    Key("selection.keep", "selection_keep", str, None, True, "Model that the run delivers: the last one, or the best one, which has the lowest validation loss of all evaluations. Allowed: one of last, best."),
    Key("selection.refit", "selection_refit", bool, False, False, "Whether the run ends with a final training on all rows, held-out ones included. That model becomes the run's model; the held-out figures describe the first model. Table only. Allowed: true or false."),
    Key("selection.patience", "selection_patience", int, None, True, "Early stopping: the run ends after this many evaluations in a row without a lower validation loss; 0 never stops early. Only the table preset stops by default. Unit: evaluations. Allowed: null or a whole number >= 0 and < 2^31."),
    Key("selection.min-improvement", "selection_min_improvement", float, None, True, "Fraction by which the validation loss must fall to renew selection.patience. Allowed: a finite number >= 0 and < 1."),
    Key("selection.groups", "selection_groups", list[int], [], False, "The groups, counted from 0, whose models are delivered. [] delivers all, or with model.varied those that the validation rows favour. Allowed: a list, each element a whole number >= 0 and < 2^31."),
    Key("selection.models", "selection_models", int, 1, False, "Number of best models that are delivered as one ensemble, which averages their predictions; more than 1 needs selection.keep = best. Unit: models. Allowed: a whole number >= 1 and < 2^31."),
    Key("selection.metric", "selection_metric", str, "loss", False, "Validation metric that takes the place of the loss in selection.keep = best and selection.patience. Allowed: one of loss, log-loss, accuracy, balanced-accuracy, macro-f1, roc-auc, average-precision, rmse, mae, r2."),
    Key("selection.threshold", "selection_threshold", float, None, False, "Decision threshold: data.positive-class, or else the second of a table's two classes, is predicted from this probability on; null predicts the more probable one. Unit: probability. Allowed: null or a finite number > 0 and < 1."),
    Key("selection.threshold-metric", "selection_threshold_metric", str, None, False, "Chooses the decision threshold at which this metric is best on the validation rows. Allowed: null or one of f1, accuracy, balanced-accuracy."),
    Key("probe.every-epochs", "probe_every_epochs", float, None, True, "Epochs between two measurements of distortion and gradient noise, each of which costs an agent p + 1 gradients; 0 turns them off. Unit: epochs. Allowed: a finite number >= 0."),
    Key("probe.batch-size", "probe_batch_size", int, 256, False, "Size of the fixed probe batch, on which gradients at different parameters are compared; it is divided among the agents. Unit: examples. Allowed: a whole number >= 1 and < 2^31."),
    Key("theory.lanczos-steps", "theory_lanczos_steps", int, None, True, "Lanczos steps that estimate the curvature before training, for theory.json. Each costs two probe gradients; 0 turns the estimate off. Unit: steps. Allowed: a whole number >= 0 and < 2^31."),
    Key("log.every-rounds", "log_every_rounds", int, None, True, "Rounds between two rows of rounds.csv, agents.csv and layers.csv; evaluated and probed rounds are logged too. Unit: rounds. Allowed: a whole number >= 1 and < 2^31."),
    Key("checkpoint.every-rounds", "checkpoint_every_rounds", int, 500, False, "Rounds between two checkpoints in the run directory, from which a killed run can be resumed. Unit: rounds. Allowed: a whole number >= 1 and < 2^31."),
    Key("checkpoint.every-seconds", "checkpoint_every_seconds", float, 30.0, False, "A round that ends this long after the last checkpoint or RDD checkpoint writes a new one. The interval grows if writing either kind would take more than a tenth of the time. Unless it is set, it shrinks after faults. 0 counts only rounds. Unit: seconds. Allowed: a finite number >= 0."),
    Key("checkpoint.keep", "checkpoint_keep", int, 2, False, "Number of checkpoints to keep. If the newest is damaged, a run resumes from the one before. Unit: checkpoints. Allowed: a whole number >= 1 and < 2^31."),
    Key("lineage.cut-every-rounds", "lineage_cut_every_rounds", int, 20, False, "Rounds between two RDD checkpoints, which limit what Spark recomputes after losing an executor; local mode needs none. Unit: rounds. Allowed: a whole number >= 1 and < 2^31."),
    Key("deadline.action", "deadline_action", str, "wait", False, "What happens when a round passes its deadline: wait, give up the late agents' executors (speculate), or continue without those agents (quorum-fraction), which is not reproducible. Allowed: one of wait, speculate, quorum-fraction."),
    Key("deadline.factor", "deadline_factor", float, 10.0, False, "Deadline of a round, as a multiple of the median of earlier rounds. After it, the log and the UI name the late agents. Allowed: a finite number >= 1."),
    Key("deadline.floor-seconds", "deadline_floor_seconds", float, 60.0, False, "Shortest deadline. Rounds that load data, or that have no median yet, may take 10 times as long. A Python worker without progress for that long is replaced. Unit: s. Allowed: a finite number > 0."),
    Key("deadline.fraction", "deadline_fraction", float, 0.5, False, "Share of the agents that must have reported before quorum-fraction continues without the others. Allowed: a finite number >= 0 and < 1."),
    Key("output.dir", "output_dir", str, None, True, "Directory in which the run's directory is created, on any Hadoop file system. By default a temporary one is used and deleted. Allowed: a path."),
    Key("output.mlflow", "output_mlflow", bool, True, False, "Whether the run is logged to MLflow, if the environment names a server or Python has an active run or experiment. Allowed: true or false."),
    Key("rule", "rule", list[str], None, False, "Options of the coupling rule whose class algorithm names; in Python also a dict. See docs/rules.md. Allowed: a list, each element NAME=VALUE."),
    Key("behaviour", "behaviour", int, None, False, "Has no effect, because every run follows this release's rules. Allowed: a whole number >= 1 and < 2^31."),
    Key("model.tensor-layout", "model_tensor_layout", str, None, False, "Has no effect, because libtorch gets the faster layout. Allowed: any text."),
)
