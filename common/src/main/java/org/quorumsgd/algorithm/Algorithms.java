package org.quorumsgd.algorithm;

import java.lang.reflect.InvocationTargetException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.quorumsgd.config.Algorithm;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Reported;
import org.quorumsgd.config.RuleSettings;
import org.quorumsgd.config.RuleTraits;
import org.quorumsgd.rule.CouplingRule;

/** Gives each name of an algorithm its class. */
public final class Algorithms implements RuleTraits.Source {
    @Override
    public RuleTraits published(Algorithm algorithm, RuleSettings settings) {
        return switch (algorithm) {
            case QSGD -> new Qsgd(settings);
            case EASGD -> new Easgd(settings);
            case SD_QSGD -> new SdQsgd(settings);
            case NONE -> new Uncoupled(settings);
            case LOCAL_SGD -> new LocalSgd(settings);
            case LOOKAHEAD -> new Lookahead(settings);
            case SLOWMO -> new SlowMo(settings);
            case BMUF -> new Bmuf(settings);
            case DILOCO -> new Diloco(settings);
            case SPECTRAL -> new Spectral(settings);
            case CUSTOM ->
                new CustomRule(settings, "A class that is not loaded", round -> {
                    throw new IllegalStateException("call Configuration.withRuleLoaded");
                });
            case DOWNPOUR, MDOWNPOUR, AGN, ADAG, DYNSGD, STALENESS_AWARE, WORST_CASE, WORST_CASE_DECAY, GEM, DASGD ->
                new RuleTraits(settings);
        };
    }

    @Override
    public RuleTraits load(String name, RuleSettings settings) {
        settings.byDefault(Keys.QUORUM_REPORTED, Reported.QUORUM); // The plain mean would bypass the rule.
        ClassLoader loader = Objects.requireNonNullElse(
                Thread.currentThread().getContextClassLoader(), Algorithms.class.getClassLoader());
        try {
            Class<?> found = Class.forName(name, false, loader); // None of its code runs yet.
            if (!CouplingRule.class.isAssignableFrom(found)) {
                throw invalid(name, "a class that implements " + CouplingRule.class.getName());
            }
            Class<? extends CouplingRule> type = found.asSubclass(CouplingRule.class);
            boolean takesSettings = Stream.of(type.getConstructors())
                    .anyMatch(each -> List.of(each.getParameterTypes()).equals(List.of(RuleSettings.class)));
            return new CustomRule(
                    settings,
                    name,
                    takesSettings
                            ? type.getConstructor(RuleSettings.class).newInstance(settings)
                            : type.getConstructor().newInstance());
        } catch (ClassNotFoundException e) {
            throw invalid(name, "a class on the class path; add its jar with --jars or spark.jars");
        } catch (InvocationTargetException | ExceptionInInitializerError e) {
            throw CustomRule.failure(name, "its constructor", Objects.requireNonNullElse(e.getCause(), e));
        } catch (ReflectiveOperationException e) {
            throw invalid(name, "a public class with a public constructor that takes RuleSettings or nothing");
        } catch (LinkageError e) {
            throw CustomRule.failure(name, "loading", e);
        }
    }

    private static InvalidInputException invalid(String name, String expected) {
        return InvalidInputException.of("Invalid algorithm: " + name + " (expected " + expected + ")");
    }
}
