package org.quorumsgd.algorithm;

import org.quorumsgd.config.RuleSettings;

/** {@code algorithm = none}: QSGD with k = 0. The agents' mean is only reported. */
final class Uncoupled extends Qsgd {
    private static final long serialVersionUID = 1L;

    Uncoupled(RuleSettings settings) {
        super(settings);
    }

    @Override
    public boolean isCoupled() {
        return false;
    }
}
