package org.quorumsgd.suite;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import org.quorumsgd.bench.Claim;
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

/** The table preset on a large synthetic table, beside xgboost.spark and a plain PyTorch loop. */
record LargeTableComparison(Launcher launcher) {
    private static final int MILLION = 1_000_000;
    private static final int CORES = 2;
    private static final String LOCAL = "local[2]";
    private static final String EXECUTORS = "local-cluster[2,1,3000]";
    private static final String PER_CORE = "rows/s per core";

    /**
     * The operations for one row: a multiplication and an addition for each weight of the three products (30, 128, 128 and 2 units), in the
     * forward pass and twice in the backward pass, and for each value of the 66 rows that are looked up, once in each pass.
     */
    private static final double FLOP = 2.0 * 128 * (3 * (30 + 128 + 2) + 2 * 66);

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
            Entrant train = enter(lineup, "train" + where, "s", () -> commands.trainAtOnce(label, master));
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

    Comparison withPeers(int repetitions) {
        TablePeers peers = new TablePeers(launcher);
        Path table = peers.table(MILLION);
        TableCommands commands = new TableCommands(launcher, table);
        AtomicReference<TablePeers.Fit> trees = new AtomicReference<>(new TablePeers.Fit(0, 0));
        Lineup lineup = new Lineup();

        Entrant train = enter(lineup, "init and train", "s", commands::train);
        Entrant alone = enter(lineup, "train alone", "s", commands::trainSeconds);
        Entrant rate = enter(
                lineup,
                "training",
                PER_CORE,
                () -> Objects.requireNonNull(commands.summary().imagesPerSecond()) / CORES);
        Supplier<Contender> torch = Entrant.shared(peers::torchLoop);
        Entrant loop = lineup.enter(new Entrant("PyTorch loop", PER_CORE, 200, 1000, torch), null);
        Entrant peak = lineup.enter(new Entrant("large matrix products", "GFLOP/s per core", 0, 0, torch), null);
        Entrant fit = enter(
                lineup,
                "xgboost.spark, to a model",
                "s",
                () -> trees.updateAndGet(last -> peers.fitXgboost(table, "label", LOCAL))
                        .seconds());
        Entrant loss = enter(
                lineup,
                "test log loss",
                "",
                () -> Objects.requireNonNull(commands.summary().testLoss()));
        Entrant treesLoss = enter(
                lineup,
                "xgboost.spark, test log loss",
                "",
                () -> Objects.requireNonNull(trees.get()).loss());
        List<String> arguments = ContenderKind.TRANSFORM.arguments(List.of("data.path=" + table));
        Entrant transform = lineup.enter(
                new Entrant("transform", "s", 1, 1, () -> launcher.withVectors("transform", LOCAL, arguments)), null);
        Entrant treesTransform = lineup.enter(
                new Entrant("xgboost.spark, transform", "s", 1, 1, () -> peers.xgboostSession(table)), null);
        Entrant score = enter(lineup, "score", "s", commands::score);

        lineup.ratio("to a model / xgboost.spark", train, fit, Target.atMost(0.8));
        lineup.ratio("train alone / xgboost.spark", alone, fit, null);
        lineup.ratio("test log loss / xgboost.spark", loss, treesLoss, Target.atMost(1));
        lineup.ratio("transform / xgboost.spark", transform, treesTransform, Target.atMost(1));
        lineup.ratio("score / transform of xgboost.spark", score, treesTransform, Target.atMost(2));
        lineup.ratio("training / PyTorch loop", rate, loop, Target.atLeast(2));
        lineup.claims()
                .add(Claim.ratio(
                        "training / arithmetic limit",
                        rate.name(),
                        (rows, other) -> rows * FLOP / 1e9 / other.applyAsDouble(peak.name()),
                        null));
        return lineup.as("million-rows", "the table preset on a million rows of 36 columns", repetitions);
    }

    Comparison ofSizes(int repetitions) {
        TablePeers peers = new TablePeers(launcher);
        Lineup lineup = new Lineup();
        Entrant small = enter(
                lineup,
                "init and train, 1,000,000 rows",
                "s",
                new TableCommands(launcher, peers.table(MILLION))::train);
        Entrant large = enter(
                lineup,
                "init and train, 10,000,000 rows",
                "s",
                new TableCommands(launcher, peers.table(10 * MILLION))::train);
        lineup.ratio("ten million rows / one million", large, small, Target.atMost(11));
        return lineup.as("ten-million-rows", "the table preset on ten times the rows, in the same heap", repetitions);
    }

    private static Entrant enter(Lineup lineup, String name, String unit, DoubleSupplier value) {
        return lineup.enter(
                new Entrant(name, unit, 0, 1, () -> new Measured("a whole command on two cores", value)), null);
    }
}
