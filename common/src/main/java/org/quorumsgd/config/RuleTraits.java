package org.quorumsgd.config;

import java.io.Serializable;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;

/** What other settings must know of an algorithm. The defaults are those of an asynchronous one. This class is internal. */
public class RuleTraits implements Serializable {
    private static final long serialVersionUID = 1L;

    /** Makes the synchronous algorithms. They read {@link Keys}, so this package finds them as a service. */
    public interface Source {
        RuleTraits published(Algorithm algorithm, RuleSettings settings);

        /** @throws InvalidInputException if there is no such rule */
        RuleTraits load(String className, RuleSettings settings);
    }

    /** An executor's copy has none. */
    protected final transient RuleSettings settings;

    public RuleTraits(RuleSettings settings) {
        this.settings = settings;
    }

    /** Makes the algorithm that these values name. A user's class is replaced by a stand-in until {@link Configuration#withRuleLoaded}. */
    static RuleTraits of(Map<Key<?>, Object> given) {
        RuleSettings settings = new RuleSettings(given);
        Algorithm algorithm = PythonSettings.value(given, Keys.ALGORITHM);
        return algorithm == Algorithm.CUSTOM && given.get(Keys.RULE_CLASS) instanceof RuleClass own && own.isLoaded()
                ? Found.SOURCE.load(own.name(), settings)
                : Found.SOURCE.published(algorithm, settings);
    }

    private static final class Found {
        static final Source SOURCE = ServiceLoader.load(Source.class, Source.class.getClassLoader())
                .findFirst()
                .orElseThrow();
    }

    /** Returns whether agents are pulled with a coupling gain. */
    public boolean hasGain() {
        return false;
    }

    /** Returns whether agents begin each round at the quorum variable. */
    public boolean beginsAtQuorum() {
        return false;
    }

    /** Returns false if the agents do not feel each other. */
    public boolean isCoupled() {
        return true;
    }

    /** Returns whether the quorum variable takes a step that the keys of {@code outer} describe. */
    public final boolean hasOuterStep() {
        return settings.reads("outer");
    }

    /** Returns whether that step is chosen to fit the run, unless it is stated. */
    public boolean fitsOuterStep() {
        return hasOuterStep();
    }

    /** Returns whether all p agents pull at the quorum variable, which lags behind them. That limits the pull to about 1 / p. */
    public boolean lags() {
        return false;
    }

    /** Returns whether the gains follow evaluations of the agents. */
    public boolean judgesAgents() {
        return false;
    }

    /** Returns how far the mean gain may exceed the configured one, as a factor. */
    public double largestSpike() {
        return 1;
    }

    /** Returns whether it reads each agent's values, and so must get the same slices in every placement. */
    public boolean readsAgents() {
        return isCustom();
    }

    /** Returns whether the quorum variable has the momentum in place of the agents. */
    public boolean takesMomentum() {
        return false;
    }

    /** Returns whether it is a user's class, of which theory knows nothing. */
    public boolean isCustom() {
        return false;
    }

    /** Returns why a run is expected to diverge. */
    public Optional<String> instability() {
        return Optional.empty();
    }
}
