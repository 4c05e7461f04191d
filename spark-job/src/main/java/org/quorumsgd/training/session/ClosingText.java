package org.quorumsgd.training.session;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Notice;
import org.quorumsgd.run.DeliveredModel;
import org.quorumsgd.run.EvaluationReport;
import org.quorumsgd.run.Faults;
import org.quorumsgd.run.Restart;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.run.Summary;

/** The lines that a run prints when it ends. */
final class ClosingText {
    private static final String FIGURE = "%.4f";

    private final TrainingRun.Outcome outcome;
    private final Summary summary;
    private final Optional<EvaluationReport> evaluation;
    private final NextSteps next;
    private final Optional<String> wayOn;
    private final List<String> lines = new ArrayList<>();

    ClosingText(
            TrainingRun.Outcome outcome,
            Summary summary,
            Optional<EvaluationReport> evaluation,
            NextSteps next,
            Optional<String> wayOn) {
        this.wayOn = wayOn;
        this.outcome = outcome;
        this.summary = summary;
        this.evaluation = evaluation;
        this.next = next;
    }

    /** Returns the text for a table. It shows no losses, because a regression's are in standardized units. */
    String forTable() {
        addOutcome();
        if (evaluation.isEmpty()) {
            addLosses();
        }
        addTraining();
        evaluation.ifPresent(this::addMetrics);
        addReport();
        if (summary.status() == RunStatus.DONE) {
            lines.add("Next: " + next.scoreCommand());
        }
        return withWarning();
    }

    /** Returns the text for images and analytic problems. Scripts read the hash from its last line. */
    String forOtherData() {
        addReport();
        addOutcome();
        addLosses();
        addTraining();
        return withWarning();
    }

    private void addOutcome() {
        DeliveredModel delivery = Objects.requireNonNullElse(summary.delivered(), outcome.delivery());
        lines.add(format(
                "%s after %d rounds, %s%s",
                summary.status().name().toLowerCase(Locale.ROOT),
                summary.rounds(),
                Progress.duration(outcome.seconds()),
                delivery.stoppedEarly() ? ", stopped early because validation no longer improved" : ""));
        if (delivery.stopAfterRound() != null) {
            lines.add("The run has reached its limit. To repeat it, set " + Keys.STOP_AFTER_ROUND.name() + " = "
                    + delivery.stopAfterRound() + " and no time limit.");
        }
        if (outcome.failure() != null) {
            lines.add(outcome.failure());
        }
        wayOn.ifPresent(lines::add);
        if (delivery.isSelected()) {
            add("delivered model", delivery.text(), "%s");
        }
    }

    private void addLosses() {
        add("test error", summary.testError(), FIGURE);
        add("test loss", summary.testLoss(), FIGURE);
        add("validation error", summary.validationError(), FIGURE);
        add("validation loss", summary.validationLoss(), FIGURE);
        add("train loss", summary.trainLoss(), FIGURE);
    }

    private void addTraining() {
        add("spread", summary.spread(), "%.3e");
        add("useful agents", summary.usefulAgents(), "about %.0f");
        add("examples/s", summary.imagesPerSecond(), "%,.0f");
        add("overhead", summary.overheadFraction(), "%.3f of the rounds' wall time");
        add("evaluation", summary.evaluationFraction(), "%.3f of the wall time");
        Faults faults = summary.faults();
        if (faults != null && !faults.restarts().isEmpty()) {
            double lost =
                    faults.restarts().stream().mapToDouble(Restart::lostSeconds).sum();
            add("restarts", faults.restarts().size() + ", which lost " + Progress.duration(lost) + " of work", "%s");
        }
        add("mean staleness", summary.meanStaleness(), "%.3f");
        add("implicit momentum", summary.implicitMomentum(), "%.3f");
        add("quorum SHA-256", summary.quorumSha256(), "%s");
    }

    private void addMetrics(EvaluationReport report) {
        String title = format("On %,d %s rows", report.examples(), report.split());
        int width = report.metrics().stream()
                .mapToInt(metric -> metric.name().length() + 2)
                .reduce(Math.max(20, title.length()), Math::max);
        String row = "%-" + width + "s %12s %12s";
        lines.add(format(row, title, "model", "constant"));
        for (EvaluationReport.Metric metric : report.metrics()) {
            // A score has no unit. The constant's R² is 0, apart from rounding errors.
            double baseline = metric.higherIsBetter() && Math.abs(metric.baseline()) < 1e-9 ? 0 : metric.baseline();
            lines.add(format(row, "  " + metric.name(), figure(metric.model()), figure(baseline)));
        }
    }

    /** A metric in the label's unit may have any magnitude. */
    private static String figure(double value) {
        double size = Math.abs(value);
        if (size >= 1e9 || (size > 0 && size < 1e-2)) {
            return format("%.3e", value);
        }
        return format(size >= 1e4 ? "%,.0f" : size >= 100 ? "%,.1f" : FIGURE, value);
    }

    private void addReport() {
        next.report().ifPresent(report -> lines.add("Report: " + report));
    }

    private String withWarning() {
        evaluation
                .flatMap(EvaluationReport::warning)
                .ifPresent(warning -> lines.add(Notice.warning(warning).toString()));
        return String.join(System.lineSeparator(), lines);
    }

    private void add(String name, @Nullable Object value, String format) {
        if (value != null) {
            boolean isHuge = format.equals(FIGURE) && value instanceof Double number && Math.abs(number) >= 1e9;
            lines.add(format("  %-18s " + (isHuge ? "%.3e" : format), name, value));
        }
    }

    private static String format(String format, Object... values) {
        return String.format(Locale.ROOT, format, values);
    }
}
