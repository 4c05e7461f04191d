package org.quorumsgd.algorithm;

import org.quorumsgd.config.OuterForm;
import org.quorumsgd.config.RuleSettings;

/** Lookahead (Zhang et al. 2019): q' = q + nu d, which follows the agents part of the way. */
final class Lookahead extends OuterRule {
    private static final long serialVersionUID = 1L;

    Lookahead(RuleSettings settings) {
        super(settings, 5, OuterForm.HEAVY_BALL, 0.5, 0);
    }

    /** With the rate 1 that others get, it would be local SGD. */
    @Override
    public boolean fitsOuterStep() {
        return false;
    }
}
