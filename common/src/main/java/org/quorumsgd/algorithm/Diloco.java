package org.quorumsgd.algorithm;

import org.quorumsgd.config.Keys;
import org.quorumsgd.config.OptimiserName;
import org.quorumsgd.config.OuterForm;
import org.quorumsgd.config.RuleSettings;

/** DiLoCo (Douillard et al. 2023): v' = m v + d, q' = q + nu (d + m v'), with AdamW in the agents. */
final class Diloco extends OuterRule {
    private static final long serialVersionUID = 1L;

    Diloco(RuleSettings settings) {
        super(settings, 500, OuterForm.NESTEROV, 0.7, 0.9);
        settings.byDefault(Keys.OPTIMISER_NAME, OptimiserName.ADAMW);
        if (settings.value(Keys.OPTIMISER_NAME) == OptimiserName.ADAMW) {
            settings.byDefault(Keys.OPTIMISER_BETA2, 0.95);
            settings.byDefault(Keys.OPTIMISER_WEIGHT_DECAY, 0.1);
            settings.byDefault(Keys.LEARNING_RATE_INITIAL, 4e-4);
        }
    }
}
