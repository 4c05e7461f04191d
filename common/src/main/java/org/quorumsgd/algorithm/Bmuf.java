package org.quorumsgd.algorithm;

import org.quorumsgd.config.OuterForm;
import org.quorumsgd.config.RuleSettings;

/** Blockwise model-update filtering (Chen &amp; Huo 2016): v' = m v + d, q' = q + nu v'. */
final class Bmuf extends OuterRule {
    private static final long serialVersionUID = 1L;

    Bmuf(RuleSettings settings) {
        super(settings, 50, OuterForm.HEAVY_BALL, 1, 0.875);
    }
}
