package org.quorumsgd.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Chooses the training settings of the table preset from the size of the data and the number of agents. A key that the user gives stays. */
final class TableSettings {
    /** The keys that it may choose. */
    static final Set<Key<?>> KEYS = Set.of(
            Keys.MODEL_BACKEND,
            Keys.MODEL_HIDDEN,
            Keys.MODEL_DROPOUT,
            Keys.GROUPS,
            Keys.START,
            Keys.ALGORITHM,
            Keys.OPTIMISER_NAME,
            Keys.LEARNING_RATE_INITIAL,
            Keys.BATCH_SIZE,
            Keys.EPOCHS,
            Keys.LEARNING_RATE_SCHEDULE,
            Keys.LEARNING_RATE_OVER_EPOCHS,
            Keys.COUPLING_PERIOD,
            Keys.EVALUATION_EVERY_EPOCHS,
            Keys.SELECTION_KEEP);

    private final Map<Key<?>, Object> values;
    private final TableSize size;

    private TableSettings(Map<Key<?>, Object> stated, TableSize size) {
        this.values = new HashMap<>(stated);
        this.size = size;
    }

    /** Returns the stated values and the chosen ones. */
    static Map<Key<?>, Object> choose(Map<Key<?>, Object> stated, TableSize size) {
        TableSettings settings = new TableSettings(stated, size);
        settings.chooseAll();
        return settings.values;
    }

    private void chooseAll() {
        choose(Keys.DATA_FORMAT, DataFormat.TABLE);
        choose(Keys.MODEL_BACKEND, Backend.JAVA);
        choose(Keys.MODEL_HIDDEN, List.of(128, 128));
        choose(Keys.MODEL_DROPOUT, 0.15);
        int agents = (Integer) values.getOrDefault(Keys.AGENTS, Keys.AGENTS.defaultValue());
        int groups = choose(Keys.GROUPS, values.containsKey(Keys.ALGORITHM) ? 1 : agents);
        choose(Keys.START, groups > 1 ? StartPoint.OWN : StartPoint.COMMON);
        choose(Keys.ALGORITHM, Algorithm.LOCAL_SGD);
        choose(Keys.OPTIMISER_NAME, OptimiserName.ADAMW);
        choose(Keys.LEARNING_RATE_INITIAL, 0.003);
        int batch = choose(Keys.BATCH_SIZE, 128);
        double epochs = choose(Keys.EPOCHS, groups * 60.0);
        if (choose(Keys.LEARNING_RATE_SCHEDULE, ScheduleName.COSINE) == ScheduleName.COSINE) {
            choose(Keys.LEARNING_RATE_OVER_EPOCHS, Optional.of(epochs));
        }
        choose(Keys.COUPLING_PERIOD, (int) Math.max(1, epochs * size.trainingRows() / agents / batch / 120));
        choose(Keys.EVALUATION_EVERY_EPOCHS, epochs / 30);
        choose(Keys.SELECTION_KEEP, size.validationRows() > 0 ? KeptModel.BEST : KeptModel.LAST);
        choose(Keys.PROBE_EVERY_EPOCHS, 0.0);
        choose(Keys.THEORY_LANCZOS_STEPS, 0);
    }

    /** Returns the stated value if there is one, and else takes the given one. */
    @SuppressWarnings("unchecked") // only values of a key's own type are stored under it
    private <T> T choose(Key<T> key, T value) {
        return (T) values.computeIfAbsent(key, unstated -> value);
    }
}
