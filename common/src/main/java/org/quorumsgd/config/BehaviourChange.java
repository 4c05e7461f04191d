package org.quorumsgd.config;

/**
 * What each {@link Behaviour} has changed. Code asks {@link Behaviour#has} for a change by its name, and only this table knows the versions.
 * Stored runs depend on every released row.
 *
 * <p>Saved PyTorch models also load without Java, so the changes inside Python workers are listed in {@code quorumsgd/torch/since.py}.
 */
public enum BehaviourChange {
    /** The split of a table does not depend on its features, and a warm start inherits it. */
    RANDOM_SPLIT(Behaviour.V2),
    /** A label that only test rows have is no class. */
    TRAINING_CLASSES(Behaviour.V2),
    /** Evaluations and the scaling of labels are weighted, rows of weight 0 are left out, and labels are scaled in double precision. */
    WEIGHTED_LABELS(Behaviour.V2),
    /** A workbook's durations are no times, and its escaped characters are decoded. */
    WORKBOOK_VALUES(Behaviour.V2),
    /** A Python model gets a table's values in their stored types. */
    PYTHON_STORED_TYPES(Behaviour.V2),
    /** Quorum's optimisers leave a PyTorch parameter without a gradient as it is. */
    PYTHON_UNUSED_PARAMETERS(Behaviour.V2),
    /** A PyTorch run must be deterministic, and its saved model is compared with the evaluated one. */
    PYTHON_VERIFICATION(Behaviour.V2),

    /** The table preset has an effort, exchanges at most 100 times, and makes fewer passes over a large table or after a warm start. */
    TABLE_EFFORT(Behaviour.V3),
    /** The fit of a table chooses its number of agents. */
    CHOSEN_AGENTS(Behaviour.V3),
    /** {@code placement = auto} shards a run that the driver would slow down. */
    SHARDS_FOR_SPEED(Behaviour.V3),
    /** A final training replaces the first model. */
    ONE_DELIVERED_MODEL(Behaviour.V3),
    /** A warm start matches labels by name. */
    LABELS_BY_NAME(Behaviour.V3),
    /** Quantiles are calibrated with the conformal rank. */
    CONFORMAL_QUANTILES(Behaviour.V3),
    /** Outliers and offsets stay out of the label's scale. */
    ROBUST_LABEL_SCALE(Behaviour.V3),
    /** The rarer of two unconventional classes is the positive one. */
    RARER_CLASS_POSITIVE(Behaviour.V3),
    /** The table preset detects codes, target-encodes ids, splits text in any script and does not extrapolate dates. It takes column kinds and monotone constraints, and saves background rows. */
    DERIVED_COLUMNS(Behaviour.V3),
    /** A label that is never negative gets no negative prediction. */
    LABEL_FLOOR(Behaviour.V3),
    /** A table of more than 1 GiB is shuffled in blocks. */
    BLOCK_SHUFFLE(Behaviour.V3),

    /** The table preset adapts its training to predictable labels and wide tables. */
    PREDICTABLE_LABELS(Behaviour.V4),
    /** Places and times get grids, and the newest days share one level. Label statistics come from earlier rows, and an id that gives labels away has none. */
    PLACES_AND_TIMES(Behaviour.V4),
    /** The counts of a column's values decide how many of them are kept. */
    SIZED_VOCABULARIES(Behaviour.V4),
    /** A classifier's members get a wider range of penalties, and varied members drop elements. */
    VARIED_REGULARISATION(Behaviour.V4),
    /** A warm start learns changed columns and labels anew, and forgets values that have left the table. */
    ADAPTING_WARM_START(Behaviour.V4),
    /** The fields of a struct are columns. */
    STRUCT_FEATURES(Behaviour.V4),
    /** The backend and the agents follow the usable GPUs and the maximum of dynamic allocation. */
    USABLE_RESOURCES(Behaviour.V4),
    /** A TorchScript may use a GPU, and a step on a device leaves the unused rows of large embeddings alone. */
    LIBTORCH_ON_GPUS(Behaviour.V4),
    /** Deep networks get {@link LongRounds}. */
    LONG_ROUNDS(Behaviour.V4),
    /** Runs on images are sharded for speed too. */
    SHARDED_IMAGES(Behaviour.V4),
    /** A retrained model has to pass the gate. */
    NIGHTLY_GATE(Behaviour.V4),

    /** {@code train DATA} and {@code fit} choose alike, and the manifest records the choices. */
    ALIKE_ENTRY_POINTS(Behaviour.V5),
    /** A warm start detects the type of a column that was empty before. */
    EMPTY_COLUMN_TYPES(Behaviour.V5),
    /** An asterisk in a column's own name is no pattern. */
    LITERAL_ASTERISKS(Behaviour.V5),
    /** The shapes of JSON values are detected, and nested times in Parquet are converted. */
    NESTED_VALUES(Behaviour.V5),
    /** A date in which the test rows follow all others becomes the time column, and one whose level does not last keeps only its calendar parts. */
    LATER_TEST_ROWS(Behaviour.V5),
    /** The coupling of a PyTorch model is steered by the run. */
    STEERED_PYTHON(Behaviour.V5),
    /** A PyTorch model's own metrics are computed at each validation. */
    PYTHON_METRICS(Behaviour.V5),
    /** Agents may be chosen to compute during an exchange. */
    DELAYED_EXCHANGES(Behaviour.V5),
    /** Runs are also sharded on GPUs, and if Spark could not cache their agents. */
    SHARDED_LARGE_MODELS(Behaviour.V5),
    /** Compression also rounds the moves of the quorum variable. */
    TWO_WAY_COMPRESSION(Behaviour.V5),
    /** A run warns of lost synchrony, and compares its delivered model with the agents' own. */
    COUPLING_WARNINGS(Behaviour.V5),

    /** A large PyTorch model has no probes, is exchanged in pieces, has its first checkpoint later, and on a CPU sums its norms in single precision. */
    LEAN_LARGE_MODELS(Behaviour.V6),
    /** A deep network that states a part of its coupling has the rest chosen, and a small PyTorch model gets steered QSGD. */
    COMPLETED_COUPLINGS(Behaviour.V6),
    /** A PyTorch scheduler steps at the exact ends of epochs. */
    EXACT_EPOCHS(Behaviour.V6),
    /** Whole numbers keep their digits if Parquet files differ in their type. */
    EXACT_WHOLE_NUMBERS(Behaviour.V6),
    /** GeoJSON in one line is read by its features. */
    GEOJSON_IN_ONE_LINE(Behaviour.V6),
    /** The fields of structs are recorded, so that a served model can reject unknown ones. */
    RECORDED_FIELDS(Behaviour.V6),
    /** {@code score} warns of predictions that are missing, all equal or at another level. */
    CHECKED_PREDICTIONS(Behaviour.V6),

    /** A PyTorch model without an optimiser gets PyTorch's AdamW. */
    TORCH_ADAMW(Behaviour.V7),
    /** Steering at most doubles the rounds of a long run with an outer step. */
    FEWER_STEERED_ROUNDS(Behaviour.V7),
    /** A single agent of a PyTorch model has nothing to exchange, and so takes longer rounds. */
    LONGER_ROUNDS_ALONE(Behaviour.V7),
    /** A deadline, or the choice of the reported model, does not change the algorithm that fine-tunes a model. */
    UNRELATED_KEYS(Behaviour.V7),
    /** From eight agents on, a PyTorch model gets the algorithm spectral. Its fit chooses the agents. */
    MANY_AGENTS(Behaviour.V7),
    /** A Python worker that makes no progress is replaced. */
    HUNG_WORKERS(Behaviour.V7),
    /** A PyTorch model whose agents would not all fit into one executor's GPUs is sharded. */
    PLANNED_GPUS(Behaviour.V7),
    /** The keys of {@code simulation} alone make a run a simulation, which follows the filter, the period and the schedules. */
    SIMULATED_KEYS(Behaviour.V7),
    /** A PyTorch model with a stated gain exchanges at every step, as the published algorithm does. */
    PUBLISHED_PERIOD(Behaviour.V7);

    final Behaviour since;

    BehaviourChange(Behaviour since) {
        this.since = since;
    }
}
