package org.quorumsgd.training.session;

import java.time.Duration;
import java.util.Locale;
import java.util.function.Consumer;
import me.tongfei.progressbar.ProgressBar;
import me.tongfei.progressbar.ProgressBarBuilder;
import me.tongfei.progressbar.ProgressBarStyle;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.PlainLine;

/** Shows how far a run is: a bar on a terminal, otherwise a line for the first round, for the last, and every ten seconds between them. */
public final class Progress implements AutoCloseable {
    private static final double SECONDS_BETWEEN_LINES = 10;

    private final Consumer<String> out;

    private final @Nullable ProgressBar bar;
    private double lastLine = Double.NEGATIVE_INFINITY;

    /** Sums over the rounds that were shown since the last line; a single round says little about the throughput. */
    private long examples;

    private double seconds;

    /** The result of the newest evaluation since the last line, as text, and its round. */
    private String evaluation = "";

    private long evaluatedRound;

    /** The line of the newest round if it was not printed; that round may turn out to be the last. */
    private @Nullable String unprinted;

    private Progress(Consumer<String> out, @Nullable ProgressBar bar) {
        this.out = out;

        this.bar = bar;
    }

    static Progress of(String name, long rounds) {
        if (System.console() == null) {
            return lines(System.out::println);
        }
        ProgressBar bar = new ProgressBarBuilder()
                .setTaskName(PlainLine.of(name))
                .setInitialMax(rounds)
                .setUnit(" rounds", 1)
                .setStyle(ProgressBarStyle.UNICODE_BLOCK)
                .setUpdateIntervalMillis(250)
                .build();
        return new Progress(System.out::println, bar);
    }

    static Progress lines(Consumer<String> out) {
        return new Progress(out, null);
    }

    /** @param rounds those that the run has in all, as far as that is known */
    void show(MeasuredRound round, long rounds) {
        long done = round.record().round() + 1L;
        examples += round.examples();
        seconds += round.roundSeconds();
        if (round.validation().count() > 0) {
            evaluation = validation(round);
            evaluatedRound = done;
        }
        boolean lineIsDue = done == rounds || round.wallSeconds() - lastLine >= SECONDS_BETWEEN_LINES;
        if (bar != null) {
            bar.setExtraMessage(measures(round) + validation(round));
            bar.maxHint(rounds).stepTo(done);
        } else if (lineIsDue) {
            out.accept(line(round, rounds));
            unprinted = null;
        } else {
            unprinted = line(round, rounds);
        }
        if (lineIsDue) {
            lastLine = round.wallSeconds();
            examples = 0;
            seconds = 0;
            evaluation = "";
        }
    }

    private String line(MeasuredRound round, long rounds) {
        long done = round.record().round() + 1L;
        String when = evaluation.isEmpty() || evaluatedRound == done ? "" : " in round " + evaluatedRound;
        return String.format(
                Locale.ROOT,
                "round %d/%d · epoch %.2f · %s · %s left",
                done,
                rounds,
                round.epoch(),
                measures(round) + evaluation + when,
                duration(round.wallSeconds() / done * (rounds - done)));
    }

    private String measures(MeasuredRound round) {
        return String.format(
                Locale.ROOT,
                "loss %.4f · spread %.2e · %,.0f examples/s",
                round.record().trainLoss(),
                round.record().synchronization().spread(),
                examples / seconds);
    }

    private static String validation(MeasuredRound round) {
        if (round.validation().count() == 0) {
            return "";
        }
        double error = round.validation().errorRate();
        return Double.isNaN(error)
                ? String.format(
                        Locale.ROOT,
                        " · validation loss %.4g",
                        round.validation().meanLoss())
                : String.format(Locale.ROOT, " · validation error %.4f", error);
    }

    public static String duration(double seconds) {
        Duration duration = Duration.ofSeconds(Math.round(seconds));
        return duration.toHours() > 0
                ? String.format(Locale.ROOT, "%dh %02dm", duration.toHours(), duration.toMinutesPart())
                : String.format(Locale.ROOT, "%dm %02ds", duration.toMinutes(), duration.toSecondsPart());
    }

    @Override
    public void close() {
        if (bar != null) {
            bar.close();
        } else if (unprinted != null) {
            out.accept(unprinted);
            unprinted = null;
        }
    }
}
