package org.quorumsgd.training.session;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.quorumsgd.agent.AgentReport;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.ModelQuestion;
import org.quorumsgd.agent.NamedMeans;
import org.quorumsgd.agent.Scores;
import org.quorumsgd.ensemble.Agents;
import org.quorumsgd.ensemble.RoundRecord;

/** The numbers that a PyTorch model computes for itself: the parts of its loss, its metrics, and how long its steps wait for their data. */
final class OwnMetrics {
    /** As {@code notes.py} names it. */
    private static final String WAITING = "waiting_for_data";

    private static final String CUT_TOKENS = "cut_tokens";
    private static final String CUT_PROMPTS = "cut_prompts";

    private static final String NONDETERMINISTIC = "nondeterministic ";

    private static final double WARM_UP_SECONDS = 10;
    private static final double LARGE_CUT = 0.1;

    private final RunWarnings warnings;
    private double seconds;
    private double waitedSeconds;
    private boolean hasWarned;
    private NamedMeans sinceStart = NamedMeans.NONE;

    OwnMetrics(RunWarnings warnings) {
        this.warnings = warnings;
    }

    /** Returns what the model's function {@code metrics} adds to its evaluation on the validation split. */
    static EvaluationSums of(Agents agents, Model model, long step) {
        ModelQuestion<NamedMeans> question = objective -> objective.ownMetrics(model, step);
        NamedMeans found = agents.ask("evaluation of the model's own metrics", question).stream()
                .reduce(NamedMeans.NONE, NamedMeans::plus);
        return new EvaluationSums(0, 0, 0, Scores.of(found));
    }

    private static NamedMeans notes(MeasuredRound round) {
        return round.record().reports().stream().map(AgentReport::notes).reduce(NamedMeans.NONE, NamedMeans::plus);
    }

    /** Returns an operator without a deterministic form that an agent has met since the trial. */
    static Optional<String> nondeterministic(RoundRecord round) {
        return round.reports().stream()
                .flatMap(report -> report.notes().means().keySet().stream())
                .filter(name -> name.startsWith(NONDETERMINISTIC))
                .map(name -> name.substring(NONDETERMINISTIC.length()))
                .findFirst();
    }

    /** Returns the share of a round's steps that went into waiting for their data. */
    static double waitingShare(MeasuredRound round) {
        return notes(round).means().getOrDefault(WAITING, 0.0);
    }

    /** Returns a logged round's values by their names in {@code metrics.csv}, and warns once if the steps mostly wait or texts are cut. */
    Map<String, Double> completed(MeasuredRound round) {
        Map<String, Double> values = new LinkedHashMap<>();
        notes(round).means().forEach((name, value) -> values.put("train_" + name, value));
        values.keySet().removeIf(name -> name.startsWith("train_" + NONDETERMINISTIC));
        round.validation().scores().own().means().forEach((name, value) -> values.put("validation_" + name, value));
        seconds += round.roundSeconds();
        waitedSeconds += round.roundSeconds() * waitingShare(round);
        if (!hasWarned && seconds > WARM_UP_SECONDS && waitedSeconds > seconds / 2) {
            hasWarned = true;
            warnings.addUnlessNested(String.format(
                    Locale.ROOT,
                    "The steps wait for prepare %.0f %% of their time. Each further core in spark.task.cpus adds a process that prepares minibatches",
                    100 * waitedSeconds / seconds));
        }
        sinceStart = sinceStart.plus(notes(round));
        warnOf(
                CUT_TOKENS,
                LARGE_CUT,
                "Texts are cut off at max_length or the model's limit",
                "of the tokens so far. Raise max_length; a causal language model also takes packing_strategy='bfd_split' with packing");
        warnOf(
                CUT_PROMPTS,
                0,
                "Prompts lose their end at max_length or the model's limit",
                "of the rows so far. Raise max_length, or leave out truncation_mode");
        return values;
    }

    private void warnOf(String name, double limit, String problem, String rest) {
        double share = sinceStart.means().getOrDefault(name, 0.0);
        if (share > limit && !warnings.has(problem)) {
            warnings.addUnlessNested(String.format(Locale.ROOT, "%s: %.1f %% %s", problem, 100 * share, rest));
        }
    }
}
