package org.quorumsgd.algorithm;

import org.quorumsgd.config.OuterForm;
import org.quorumsgd.config.RuleSettings;

/** SlowMo (Wang et al. 2020): v' = m v + d / eta, q' = q + nu eta v'. */
final class SlowMo extends OuterRule {
    private static final long serialVersionUID = 1L;

    SlowMo(RuleSettings settings) {
        super(settings, 48, OuterForm.SLOWMO, 1, 0.5);
    }
}
