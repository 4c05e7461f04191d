package org.quorumsgd.session;

import java.util.Locale;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.config.Algorithm;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.experiment.Experiment;
import org.quorumsgd.page.Alarm;
import org.quorumsgd.page.AlarmRules;
import org.quorumsgd.page.ExchangeShare;
import org.quorumsgd.run.Row;

/** Warns, once of each, if agents lose synchrony, if their common model is worse than their own, or if exchanges are slow. */
final class CouplingWatch {
    /** The delivered loss is clearly worse if it exceeds the agents' own by this share of it. */
    private static final double OF_LOSS = 0.25;
    /** It must also exceed it by this share of the run's progress, because two tiny losses may differ by any factor. */
    private static final double OF_PROGRESS = 0.02;

    private static final String LOST = "The agents lost synchrony";

    private final Experiment experiment;
    private final Configuration configuration;
    private final RunWarnings warnings;
    private final boolean watches;
    private final AlarmRules alarms;
    private final ExchangeShare exchanges = new ExchangeShare();
    private double firstLoss = Double.NaN;
    private boolean hasWarnedOfTime;

    CouplingWatch(Experiment experiment, RunWarnings warnings) {
        this.experiment = experiment;
        this.configuration = experiment.configuration();
        this.warnings = warnings;
        this.watches = configuration.automatic().watchesCoupling();
        this.alarms = new AlarmRules(configuration.value(Keys.ALGORITHM).beginsAtQuorum());
    }

    /** Takes a logged round with its row of {@code rounds.csv}. */
    void completed(MeasuredRound round, Row row) {
        if (Double.isNaN(firstLoss)) {
            firstLoss = round.record().trainLoss();
        }
        for (Alarm alarm : alarms.completed(AlarmRules.Round.of(row), experiment.agents(), Double.NaN)) {
            if (alarm.kind() == Alarm.Kind.DESYNCHRONIZED && watches && !warnings.has(LOST)) {
                warnings.addUnlessNested(LOST + " in round " + alarm.from() + ": " + alarm.text() + ". " + cure());
            }
        }
        long done = round.record().round() + 1L;
        String advice = exchanges.after(done, round.wallSeconds(), round.overheadSeconds());
        boolean restartWouldPay = round.wallSeconds() / done * (experiment.plannedRounds() - done) > 60;
        if (!advice.isEmpty() && !hasWarnedOfTime && restartWouldPay) {
            hasWarnedOfTime = true;
            warnings.addUnlessNested("The " + advice + otherSettings());
        }
    }

    /** Compares the delivered model's result on the validation split with that of the agents' last models. */
    void delivered(Exchange exchange, EvaluationSums validation) {
        if (!watches
                || validation.count() == 0
                || experiment.agents() == 1
                || configuration.value(Keys.GROUPS) > 1
                || configuration.value(Keys.ALGORITHM) == Algorithm.NONE) {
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

    private String cure() {
        return "Lower the learning rate, or "
                + (configuration.value(Keys.ALGORITHM).hasGain()
                        ? "raise " + Keys.COUPLING_GAIN.name()
                        : "shorten " + Keys.COUPLING_PERIOD.name() + otherSettings());
    }

    private String otherSettings() {
        return configuration.chosenKeys().contains(Keys.OUTER_MOMENTUM)
                ? "; state the other chosen settings of the coupling with it"
                : "";
    }
}
