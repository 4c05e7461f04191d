package org.quorumsgd.training.session;

import java.util.Locale;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.CouplingStrength;
import org.quorumsgd.config.GainScheduleName;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.ModelPreset;
import org.quorumsgd.config.PeriodRule;
import org.quorumsgd.config.RuleTraits;
import org.quorumsgd.config.SelectionMetric;
import org.quorumsgd.report.page.Alarm;
import org.quorumsgd.report.page.AlarmRules;
import org.quorumsgd.report.page.ExchangeShare;
import org.quorumsgd.run.Row;
import org.quorumsgd.selection.SelectionFigure;
import org.quorumsgd.training.experiment.Experiment;

/** Warns, once of each, if agents lose synchrony, if their common model is worse than their own, or if exchanges are slow. */
final class CouplingWatch {
    /** The delivered loss is clearly worse if it exceeds the agents' own by this share of it. */
    private static final double OF_LOSS = 0.25;
    /** It must also exceed it by this share of the run's progress, because two tiny losses may differ by any factor. */
    private static final double OF_PROGRESS = 0.02;

    /** Twice this pull does not overshoot. */
    private static final double WEAK_PULL = 0.5;

    private static final String LOST = Alarm.LOST_SYNCHRONY;

    private final Experiment experiment;
    private final Configuration configuration;
    private final RunWarnings warnings;

    private final AlarmRules alarms;
    private final ExchangeShare exchanges = new ExchangeShare();
    private double firstLoss = Double.NaN;

    CouplingWatch(Experiment experiment, RunWarnings warnings) {
        this.experiment = experiment;
        this.configuration = experiment.configuration();
        this.warnings = warnings;

        this.alarms = new AlarmRules(configuration.rule().beginsAtQuorum());
    }

    /** Takes a logged round with its row of {@code rounds.csv}. */
    void completed(MeasuredRound round, Row row) {
        if (Double.isNaN(firstLoss)) {
            firstLoss = round.record().trainLoss();
        }
        for (Alarm alarm : alarms.completed(AlarmRules.Round.of(row), experiment.agents(), Double.NaN)) {
            if (alarm.kind() == Alarm.Kind.DESYNCHRONIZED && !warnings.has(LOST)) {
                warnings.addUnlessNested(LOST + " in round " + alarm.from() + ": " + alarm.text() + ". " + cure());
            }
        }
        long done = round.record().round() + 1L;
        String advice = exchanges.after(done, round.wallSeconds(), round.overheadSeconds());
        boolean restartWouldPay = round.wallSeconds() / done * (experiment.plannedRounds() - done) > 60;
        if (!advice.isEmpty() && restartWouldPay && !warnings.has("The exchanges take")) {
            warnings.addUnlessNested("The " + advice + otherSettings());
        }
    }

    /** Compares the delivered model's result on the validation split with that of the agents' last models. */
    void delivered(Exchange exchange, EvaluationSums validation) {
        if (validation.count() == 0
                || isChosenByAnotherMetric()
                || experiment.agents() == 1
                || configuration.value(Keys.GROUPS) > 1
                || !configuration.rule().isCoupled()) {
            return;
        }
        double own = exchange.ownValidation().meanLoss();
        double excess = validation.meanLoss() - own;
        if (excess > OF_LOSS * Math.abs(own) && excess > OF_PROGRESS * Math.abs(firstLoss - own)) {
            warnings.addUnlessNested(String.format(
                    Locale.ROOT,
                    "The delivered model is worse than the agents' own: its validation loss is %.4g, and theirs is %.4g. %s",
                    validation.meanLoss(),
                    own,
                    cure()));
        }
    }

    /** Such a model need not have a low loss. */
    private boolean isChosenByAnotherMetric() {
        return experiment.selectionRules().keepsBest()
                && !SelectionFigure.name(configuration).equals(SelectionMetric.LOSS.label());
    }

    private String cure() {
        if (configuration.value(Keys.COUPLING_SCHEDULE) != GainScheduleName.CONSTANT
                && configuration.value(Keys.COUPLING_FINAL_GAIN).orElse(Double.NaN)
                        < configuration.value(Keys.COUPLING_GAIN)) {
            return "The pull fades, so raise " + Keys.COUPLING_FINAL_GAIN.name();
        }
        if (isPullWeak()) {
            return "For a stronger pull, raise " + Keys.COUPLING_GAIN.name();
        }
        // Steered rounds have already been shortened.
        return configuration.value(Keys.COUPLING_PERIOD) > 1
                        && configuration.value(Keys.COUPLING_PERIOD_RULE) != PeriodRule.STEERED
                ? "Shorten " + Keys.COUPLING_PERIOD.name() + otherSettings()
                : "Lower the learning rate";
    }

    /** A gain pulls in proportion to the learning rate, so a lower rate would weaken it further. */
    private boolean isPullWeak() {
        RuleTraits algorithm = configuration.rule();
        int pulls = algorithm.lags() && !experiment.isAsynchronous() ? experiment.agents() : 1;
        double pull = CouplingStrength.largest(configuration);
        double limit = configuration.value(Keys.COUPLING_BETA_LIMIT).orElse(Double.POSITIVE_INFINITY);
        return algorithm.hasGain() && pulls * pull <= WEAK_PULL && pull < limit / experiment.agents();
    }

    private String otherSettings() {
        return configuration.chosenKeys().contains(Keys.OUTER_MOMENTUM)
                        && configuration.value(Keys.MODEL_PRESET) == ModelPreset.TABLE
                ? "; state the other chosen settings of the coupling with it"
                : "";
    }
}
