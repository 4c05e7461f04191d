package org.quorumsgd.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.spark.SparkConf;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.quorumsgd.config.AutomaticSettings;
import org.quorumsgd.config.Behaviour;
import org.quorumsgd.config.BehaviourChange;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.LongRounds;
import org.quorumsgd.config.Setting;
import org.quorumsgd.config.TableSize;
import org.quorumsgd.data.image.ImageDataSet;
import org.quorumsgd.data.image.ImageShape;
import org.quorumsgd.data.image.ImageSurvey;
import org.quorumsgd.data.image.NoiseImages;
import org.quorumsgd.experiment.Experiment;
import org.quorumsgd.preflight.ChosenPlacement;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.resources.ClusterSize;
import org.quorumsgd.resources.Processor;

/** The automatic settings of each entry point, workload, cluster and behaviour. A released behaviour's lines must never change. */
@Tag("slow")
final class PinnedChoicesTest {
    private static final Map<String, TableSize> TABLES = new TreeMap<>(Map.of(
            "small table", new TableSize(300, 70, 90, true, 0.4, 0.2, List.of()),
            "large table", new TableSize(720_000, 80_000, 3000, false, 1, 0.8, List.of())));

    private record Cluster(String name, SparkConf conf, ClusterSize now, ClusterSize planned) {
        ClusterFacts facts() {
            return new ClusterFacts(
                    now, planned, ClusterSize.askedExecutors(conf), !now.equals(planned), Optional.empty());
        }
    }

    private static AutomaticSettings rules(boolean isFit, Behaviour behaviour) {
        return isFit
                ? AutomaticSettings.of(behaviour)
                : AutomaticSettings.of(behaviour).ofCommands();
    }

    private static List<Cluster> clusters() {
        ClusterSize small = new ClusterSize(2, 4, false, 0x1p32, 0x1p31);
        ClusterSize gpus = new ClusterSize(4, 32, true, 0x1p34, 0x1p32);
        return List.of(
                new Cluster("small", yarn().set("spark.executor.instances", "2"), small, small),
                new Cluster(
                        "dynamic",
                        yarn().set("spark.dynamicAllocation.enabled", "true")
                                .set("spark.dynamicAllocation.maxExecutors", "20"),
                        new ClusterSize(1, 4, false, 0x1p33, 0x1p31),
                        new ClusterSize(20, 80, false, 0x1p33, 0x1p31)),
                new Cluster(
                        "GPUs",
                        yarn().set("spark.executor.instances", "4").set("spark.executor.resource.gpu.amount", "1"),
                        gpus,
                        gpus));
    }

    private static SparkConf yarn() {
        return new SparkConf(false).setMaster("yarn");
    }

    private static Configuration table(boolean isFit, Cluster cluster, TableSize size, Behaviour behaviour) {
        AutomaticSettings rules = rules(isFit, behaviour);
        ChosenAgents.Table table = new ChosenAgents.Table(size.trainingRows(), 200L * size.features(), 0);
        String agents = rules.has(BehaviourChange.CHOSEN_AGENTS)
                ? "agents = "
                        + ChosenAgents.forTable(rules, cluster.facts(), Processor.CPU, table, Optional.empty())
                                .count()
                : "";
        return load(agents + "\nmodel.preset = table, data.table = t", behaviour)
                .forTable(size);
    }

    private static Configuration images(boolean isFit, Cluster cluster, int count, Behaviour behaviour) {
        NoiseImages images = new NoiseImages(new ImageShape(3, 4, 4), 10, count, new RandomStreams(1));
        ImageSurvey survey = new ImageSurvey(new ImageDataSet("photos", images, images), 3, 224, 224, true, "");
        AutomaticSettings rules = rules(isFit, behaviour);
        List<Setting> choices =
                ImageRecipe.of(survey, cluster.facts(), rules, Processor.GPU).choices(Configuration.defaults(), rules);
        return load(Setting.render(choices) + "data.format = folder, data.path = photos", behaviour)
                .with(new LongRounds(count, true), OptionalDouble.empty());
    }

    private static Configuration load(String text, Behaviour behaviour) {
        return ConfigurationLoader.fromText(text, "test", List.of("behaviour=" + behaviour.number()));
    }

    private static String line(String name, Behaviour behaviour, Configuration chosen) {
        return "behaviour " + behaviour.number() + ", " + name + ": "
                + Keys.all().stream()
                        .filter(key -> !key.equals(Keys.BEHAVIOUR)
                                && !chosen.value(key).equals(key.defaultValue()))
                        .map(key -> key.name() + "=" + chosen.text(key))
                        .collect(Collectors.joining(" "));
    }

    @Test
    void releasedBehavioursChooseWhatTheyDid() throws IOException {
        List<String> lines = new ArrayList<>();
        for (Behaviour behaviour : EnumSet.range(Behaviour.V1, Behaviour.V6)) {
            for (Cluster cluster : clusters()) {
                for (boolean isFit : List.of(false, true)) {
                    String entry = (isFit ? "fit" : "command") + ", " + cluster.name + " cluster, ";
                    TABLES.forEach((name, size) ->
                            lines.add(line(entry + name, behaviour, table(isFit, cluster, size, behaviour))));
                    for (int count : List.of(2000, 50_000)) {
                        lines.add(line(entry + count + " images", behaviour, images(isFit, cluster, count, behaviour)));
                    }
                }
                for (String work : List.of("agents = 32, batch-size = 8", "agents = 2")) {
                    Experiment experiment =
                            Experiment.prepare(load(work, behaviour), new org.apache.hadoop.conf.Configuration());
                    lines.add("behaviour " + behaviour.number() + ", placement, " + cluster.name + " cluster, "
                            + experiment.agents() + " agents: "
                            + ChosenPlacement.of(experiment, cluster.conf)
                                    .revised(experiment, cluster.conf, () -> false, () -> true)
                                    .place()
                            + " alone, "
                            + ChosenPlacement.ofBatch(experiment, cluster.conf, true)
                                    .place() + " in a batch");
                }
            }
            for (long rows : List.of(1000L, 5_000_000L)) {
                Configuration python = load("model.python = \"net.py:build\", data.path = rows", behaviour);
                lines.add(line(
                        "PyTorch, " + rows + " rows",
                        behaviour,
                        python.with(new LongRounds(rows, false), OptionalDouble.of(0.003))));
            }
        }

        Path pinned = Path.of("src/test/resources/org/quorumsgd/plan/choices.txt");
        assertThat(lines).containsExactlyElementsOf(Files.readAllLines(pinned));
    }
}
