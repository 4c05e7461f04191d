package org.quorumsgd.algorithm;

import java.text.MessageFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.DoubleStream;
import org.quorumsgd.config.ClockName;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.RuleSettings;
import org.quorumsgd.quorum.QuorumDynamics;
import org.quorumsgd.quorum.QuorumState;
import org.quorumsgd.rule.Round;
import org.quorumsgd.rule.Update;
import org.quorumsgd.vector.Vector;

/** An algorithm whose quorum variable follows the agents' centre. */
public abstract class PublishedRule extends SynchronousRule {
    private static final long serialVersionUID = 1L;

    private final QuorumDynamics dynamics;

    PublishedRule(RuleSettings settings, QuorumDynamics dynamics) {
        super(settings);
        this.dynamics = dynamics;
    }

    public QuorumDynamics dynamics() {
        return dynamics;
    }

    @Override
    public Update update(Round round) {
        return round.follow(dynamics);
    }

    @Override
    public boolean beginsAtQuorum() {
        return dynamics.agentsBeginAtQuorum();
    }

    @Override
    public QuorumState start(Vector centre) {
        return dynamics.start(centre);
    }

    /** Returns p, the agents of one group. */
    int agents() {
        return Math.max(1, settings.value(Keys.AGENTS) / settings.value(Keys.GROUPS));
    }

    boolean isOnClock() {
        return settings.value(Keys.CLOCK) != ClockName.NONE;
    }

    /** Returns the text, with its numbers rounded, if the condition holds. */
    static Optional<String> warning(boolean holds, String text, double... numbers) {
        Object[] rounded = DoubleStream.of(numbers)
                .mapToObj(number -> String.format(Locale.ROOT, "%.4g", number))
                .toArray();
        return holds ? Optional.of(MessageFormat.format(text, rounded)) : Optional.empty();
    }
}
