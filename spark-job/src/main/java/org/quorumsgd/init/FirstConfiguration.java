package org.quorumsgd.init;

import com.typesafe.config.ConfigUtil;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.spark.SparkConf;
import org.quorumsgd.config.Behaviour;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.ModelPreset;
import org.quorumsgd.config.Notice;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.data.image.DataSettings;
import org.quorumsgd.data.image.ImageSurvey;
import org.quorumsgd.data.io.HadoopFiles;
import org.quorumsgd.preflight.ChosenAgents;
import org.quorumsgd.preflight.ClusterSize;
import org.quorumsgd.preflight.DynamicAllocation;
import org.quorumsgd.preflight.Processor;
import org.quorumsgd.workload.TableSession;

/**
 * The configuration that {@code init} writes for a table or for images, with its reasons as comments.
 *
 * @param remarks what the terminal should show, one line each
 * @param agents the number of agents in the text, if the data are a table
 * @param images the choices behind the text, if the data are images
 */
public record FirstConfiguration(
        String text, List<String> remarks, Optional<ChosenAgents> agents, Optional<ImageRecipe> images) {

    private static final String USAGE =
            "# Train with bin/quorum train FILE, or try it first with bin/quorum check FILE. All keys: conf/reference.conf";

    /** A table with at least this many rows holds out a smaller share for validation. */
    private static final long LARGE_TABLE = 200_000;

    private static final double TEST_FRACTION = 0.2;

    /**
     * Looks at the data.
     *
     * @param name the name of the runs
     * @param data a path, a table of Spark's catalog or a query
     * @param label the column to learn, if it is known
     * @param options of the table's files, each {@code NAME=VALUE}
     * @param processors is asked as soon as the kind of data is known
     */
    public static FirstConfiguration of(
            String name,
            String data,
            boolean isPath,
            Optional<String> label,
            List<String> options,
            org.apache.hadoop.conf.Configuration hadoop,
            ProcessorCheck processors) {

        if (isPath && options.isEmpty()) {
            String source = source(data, isPath, label, options);
            Optional<ImageSurvey> survey = ImageSurvey.ifImages(
                    DataSettings.of(configuration(source)),
                    HadoopFiles.of(hadoop),
                    () -> processors.check(ModelPreset.RESNET));
            if (survey.isPresent()) {
                ImageRecipe recipe = ImageRecipe.of(
                        survey.get(), new SparkConf(), Behaviour.LATEST, processors.check(ModelPreset.RESNET));
                String text = String.join(
                        "\n",
                        "# " + recipe.summary(),
                        USAGE,
                        "name = " + quoted(survey.get().dataSet().name()),
                        recipe.training(),
                        source + imageColumn(survey.get().imageColumn()) + recipe.data());
                return new FirstConfiguration(
                        text, withAssumption(recipe.remarks(), new SparkConf()), Optional.empty(), Optional.of(recipe));
            }
        }
        String source = source(data, isPath, Optional.empty(), options).strip();
        Processor processor = processors.check(ModelPreset.TABLE);
        return TableSession.with(session -> {
            FirstLook look = FirstLook.at(session, table(source), label);
            long trainingRows = Math.round(look.rows() * (1 - TEST_FRACTION) * (1 - validationFraction(look)));
            ChosenAgents agents = ChosenAgents.of(
                    ClusterSize.planned(session.sparkContext()).usedBy(processor), trainingRows, look.parameters());
            return new FirstConfiguration(
                    text(name, source, look, agents),
                    withAssumption(remarks(look), session.sparkContext().getConf()),
                    Optional.of(agents),
                    Optional.empty());
        });
    }

    /** Returns the lines that name the data and the label; see {@link #of}. */
    public static String source(String data, boolean isPath, Optional<String> label, List<String> options) {
        return (isPath ? Keys.DATA_PATH : Keys.DATA_TABLE).name() + " = " + quoted(data) + "\n"
                + (options.isEmpty() ? "" : option(options) + "\n") + labelColumn(label);
    }

    private static List<String> withAssumption(List<String> remarks, SparkConf conf) {
        return Stream.concat(remarks.stream(), DynamicAllocation.assumption(conf).stream())
                .toList();
    }

    private static double validationFraction(FirstLook look) {
        return look.rows() >= LARGE_TABLE ? 0.1 : 0.2;
    }

    private static List<String> remarks(FirstLook look) {
        List<String> remarks = new ArrayList<>();
        remarks.add(String.format(
                Locale.ROOT,
                "Label: %s%s, %s in %,d rows.",
                look.label(),
                look.guessed() ? " (a guess; --label names another column)" : "",
                look.classes().isEmpty() ? "a number" : look.classes().size() + " classes",
                look.rows()));
        look.notes().forEach(note -> remarks.add(note + "."));
        look.split()
                .ifPresent(column ->
                        remarks.add("Split: the column " + column + " assigns the rows, and is not a feature."));
        likelyTime(look)
                .ifPresent(column -> remarks.add("Time: the column " + column
                        + " looks like a time. If the model is to predict later rows, enable data.time-column,"
                        + " because a random split flatters it."));
        look.leftOut().forEach((column, why) -> remarks.add("Left out: " + column + ", because " + why + "."));
        look.warnings()
                .forEach(warning -> remarks.add(Notice.warning(warning + ".").toString()));
        return remarks.stream().map(PlainLine::of).toList();
    }

    private static Optional<String> likelyTime(FirstLook look) {
        return look.time().filter(column -> look.split().isEmpty());
    }

    private static String option(List<String> options) {
        return Keys.DATA_OPTIONS.name() + " = ["
                + options.stream().map(FirstConfiguration::quoted).collect(Collectors.joining(", ")) + "]";
    }

    private static Configuration table(String place) {
        return configuration("data.format = table\n" + place);
    }

    private static Configuration configuration(String text) {
        return ConfigurationLoader.fromText(text, "quorum init", List.of());
    }

    private static String imageColumn(String name) {
        return name.equals(Keys.DATA_IMAGE_COLUMN.defaultValue())
                ? ""
                : Keys.DATA_IMAGE_COLUMN.name() + " = " + quoted(name) + "\n";
    }

    private static String labelColumn(Optional<String> label) {
        return label.map(name -> Keys.DATA_LABEL_COLUMN.name() + " = " + quoted(name) + "\n")
                .orElse("");
    }

    private static String text(String name, String source, FirstLook look, ChosenAgents agents) {
        List<String> lines = new ArrayList<>();
        lines.add(String.format(
                Locale.ROOT, "# Predicts %s from a table of %,d rows.", PlainLine.of(look.label()), look.rows()));
        lines.add(USAGE);
        lines.add("name = " + quoted(name));
        lines.add("# " + agents.text());
        lines.add("agents = " + agents.count());
        lines.add("");
        lines.add(
                "# The batch size, the learning rate and the length of the run follow from the data; check prints them.");
        lines.add("model.preset = table");
        if (look.classes().isEmpty()) {
            lines.add(
                    "# The label is a number: squared predicts its mean, absolute its median, and poisson is for counts.");
        } else {
            lines.add("# Classes: " + PlainLine.of(some(look.classes())));
        }
        if (look.isOfNumbers()) {
            lines.add("# If the order of these numbers matters, squared treats the label as a quantity.");
        }
        lines.addAll(List.of("model.loss = " + look.loss().label(), "", "data.format = table", source));
        if (look.guessed()) {
            lines.add("# Guessed from its name or place. Is this the column that you want to predict?");
        }
        lines.add(labelColumn(Optional.of(look.label())).strip());
        look.leftOut()
                .forEach((column, why) -> lines.add(PlainLine.of("# Left out: " + column + ", because " + why + ".")));
        look.warnings().forEach(warning -> lines.add(PlainLine.of("# Warning: " + warning + ".")));
        lines.add(Stream.concat(Stream.of("*"), look.leftOut().keySet().stream().map(column -> "!" + column))
                .map(FirstConfiguration::quoted)
                .collect(Collectors.joining(", ", "data.features = [", "]")));
        lines.add(
                "# check shows how each column is treated. To change that: data.column-kinds = [\"COLUMN=category\"]");
        if (look.split().isPresent()) {
            lines.add("# This column says which rows are for training, validation and test.");
            lines.add("data.split-column = " + quoted(look.split().get()));
        } else {
            lines.add(
                    "# A hash of each row holds out one in five for the test, and a part of the others for validation.");
            lines.add("data.test-fraction = " + TEST_FRACTION);
        }
        likelyTime(look).ifPresent(column -> {
            lines.add("# To predict later rows, test on the newest ones, and then train once more on all rows:");
            lines.add("# data.time-column = " + quoted(column));
            lines.add("# selection.refit = true");
        });
        lines.add("data.validation-fraction = " + validationFraction(look));
        return String.join("\n", lines) + "\n";
    }

    private static String some(List<String> classes) {
        int most = 20;
        return classes.size() <= most
                ? String.join(", ", classes)
                : String.join(", ", classes.subList(0, most)) + " and " + (classes.size() - most) + " more";
    }

    private static String quoted(String text) {
        return ConfigUtil.quoteString(text);
    }
}
