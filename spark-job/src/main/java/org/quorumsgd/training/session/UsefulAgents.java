package org.quorumsgd.training.session;

import java.io.IOException;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.DoubleStream;
import org.quorumsgd.run.RoundsTable;
import org.quorumsgd.run.Row;
import org.quorumsgd.run.TableReader;
import org.quorumsgd.store.RunDirectory;
import org.quorumsgd.training.plan.PythonAgents;

/**
 * How many agents a run could use.
 *
 * @param count the median of the logged rounds
 */
record UsefulAgents(double count) {
    /** A run with more steps makes up for agents that it cannot use. */
    private static final int FEW_STEPS = 60;

    /** Reads the table of rounds, which must be complete. */
    static Optional<UsefulAgents> of(RunDirectory directory) throws IOException {
        String table = RoundsTable.SCHEMA.name() + ".csv";
        DoubleStream.Builder measured = DoubleStream.builder();
        try (TableReader rows = new TableReader(table, directory.files().open(table), RoundsTable.SCHEMA)) {
            for (Row row = rows.next(); row != null; row = rows.next()) {
                measured.add(row.number(RoundsTable.USEFUL_AGENTS));
            }
        }
        double[] sorted = measured.build().filter(Double::isFinite).sorted().toArray();
        return sorted.length == 0 ? Optional.empty() : Optional.of(new UsefulAgents(sorted[sorted.length / 2]));
    }

    /** A short run whose noise still exceeds its signal has learnt what its minibatches allow, and does not warn. */
    Optional<String> warning(int agents, long steps, double epochs) {
        if (steps >= FEW_STEPS || agents <= count) {
            return Optional.empty();
        }
        double lacking = (double) PythonAgents.STEPS_OF_AN_AGENT / steps;
        return Optional.of(String.format(
                Locale.ROOT,
                "Too many agents: each of the %d took only %d steps, and about %.0f would have averaged out the noise. For a better model, set agents = %d, or epochs = %.0f",
                agents,
                steps,
                Math.max(1, count),
                (int) Math.max(1, Math.min(count, agents / lacking)),
                Math.ceil(epochs * lacking)));
    }
}
