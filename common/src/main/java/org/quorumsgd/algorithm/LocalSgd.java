package org.quorumsgd.algorithm;

import org.quorumsgd.config.RuleSettings;
import org.quorumsgd.quorum.OuterMomentum;

/** Local SGD, or federated averaging: agents begin each round at q = xbar. */
final class LocalSgd extends PublishedRule {
    private static final long serialVersionUID = 1L;

    LocalSgd(RuleSettings settings) {
        super(settings, new OuterMomentum(1, 0, OuterMomentum.Form.HEAVY_BALL));
    }
}
