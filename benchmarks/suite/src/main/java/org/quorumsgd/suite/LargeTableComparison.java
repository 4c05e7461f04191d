package org.quorumsgd.suite;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.DoubleSupplier;
import org.quorumsgd.bench.Comparison;
import org.quorumsgd.bench.Entrant;
import org.quorumsgd.bench.Launcher;
import org.quorumsgd.bench.TableCommands;
import org.quorumsgd.bench.TablePeers;
import org.quorumsgd.bench.Target;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.Keys;
import org.quorumsgd.contender.Contender;

/** The table preset on a large synthetic table, beside xgboost.spark. */
record LargeTableComparison(Launcher launcher) {
    private static final int MILLION = 1_000_000;
    private static final String LOCAL = "local[2]";
    private static final String EXECUTORS = "local-cluster[2,1,3000]";

    /** A number that comes from a command or from what an earlier entrant has left. */
    private record Measured(String description, DoubleSupplier value) implements Contender {
        @Override
        public double run(int amount) {
            return value.getAsDouble();
        }
    }

    /** Times the one command against XGBoost on the same master. {@code data.path} and {@code data.label-column} name another table. */
    Comparison toModel(List<String> overrides, int repetitions) {
        Configuration given = ConfigurationLoader.fromOverrides(overrides);
        TablePeers peers = new TablePeers(launcher);
        Path table = given.value(Keys.DATA_PATH)
                .map(path -> Path.of(path).toAbsolutePath())
                .orElseGet(() -> peers.table(MILLION));
        String label = given.value(Keys.DATA_LABEL_COLUMN);
        Lineup lineup = new Lineup();
        for (String master : List.of(EXECUTORS, LOCAL)) {
            String where = master.equals(LOCAL) ? ", local mode" : ", executors";
            TableCommands commands = new TableCommands(launcher, table);
            AtomicReference<TablePeers.Fit> trees = new AtomicReference<>(new TablePeers.Fit(0, 0));
            Entrant train = enter(lineup, "train" + where, "s", () -> commands.train(label, master));
            Entrant fit = enter(
                    lineup,
                    "xgboost.spark" + where,
                    "s",
                    () -> trees.updateAndGet(last -> peers.fitXgboost(table, label, master))
                            .seconds());
            Entrant loss = enter(
                    lineup,
                    "test log loss" + where,
                    "",
                    () -> Objects.requireNonNull(commands.summary().testLoss()));
            Entrant treesLoss = enter(
                    lineup,
                    "xgboost.spark, test log loss" + where,
                    "",
                    () -> Objects.requireNonNull(trees.get()).loss());
            lineup.ratio("to a model / xgboost.spark" + where, train, fit, Target.atMost(0.8));
            lineup.ratio("test log loss / xgboost.spark" + where, loss, treesLoss, Target.atMost(1));
        }
        return lineup.as("time-to-model", "from the command to a model of " + table.getFileName(), repetitions);
    }

    private static Entrant enter(Lineup lineup, String name, String unit, DoubleSupplier value) {
        return lineup.enter(
                new Entrant(name, unit, 0, 1, () -> new Measured("a whole command on two cores", value)), null);
    }
}
