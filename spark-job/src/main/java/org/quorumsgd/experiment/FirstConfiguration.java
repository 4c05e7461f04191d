package org.quorumsgd.experiment;

import com.typesafe.config.ConfigUtil;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.spark.sql.SparkSession;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.Keys;
import org.quorumsgd.data.image.ImageDataSet;
import org.quorumsgd.data.image.ImageDataSets;
import org.quorumsgd.data.image.ImageShape;
import org.quorumsgd.data.io.HadoopFiles;
import org.quorumsgd.table.FirstLook;

/** Writes a configuration that trains on a table or on pictures, with what it rests on as comments. */
public final class FirstConfiguration {
    /** Enough for a small network to settle; large tables are not gone through more often than 5 times. */
    private static final long EXAMPLES = 2_000_000;

    private static final long MOST_EPOCHS = 20;
    private static final long FEWEST_EPOCHS = 5;

    /** Pictures of files that are larger are made so small at first. */
    private static final int USUAL_EXTENT = 32;

    private FirstConfiguration() {}

    /**
     * Looks at the data.
     *
     * @param data a path, a table of Spark's catalog or a query
     * @param label the column to learn, if it is known
     * @param options of the table's files, each {@code NAME=VALUE}
     */
    public static String of(
            String data,
            boolean isPath,
            Optional<String> label,
            List<String> options,
            org.apache.hadoop.conf.Configuration hadoop) {
        String place = (isPath ? Keys.DATA_PATH : Keys.DATA_TABLE).name() + " = " + quoted(data);
        if (isPath && options.isEmpty()) {
            Optional<ImageDataSet> pictures =
                    ImageDataSets.ifPictures(configuration(place + "\n" + labelColumn(label)), HadoopFiles.of(hadoop));
            if (pictures.isPresent()) {
                return ofPictures(place, label, pictures.get());
            }
        }
        return TableSession.with(session -> ofTable(session, place, label, options));
    }

    private static String ofTable(SparkSession session, String place, Optional<String> label, List<String> options) {
        String read = options.isEmpty() ? place : place + "\n" + option(options);
        FirstLook look = FirstLook.at(session, table(read), label);
        if (look.missing().isEmpty()) {
            return text(read, look);
        }
        List<String> whole = new ArrayList<>(options);
        whole.add("nullValue=" + look.missing().get());
        read = place + "\n# What stands for missing numbers.\n" + option(whole);
        return text(read, FirstLook.at(session, table(read), label));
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

    private static String labelColumn(Optional<String> label) {
        return label.map(name -> Keys.DATA_LABEL_COLUMN.name() + " = " + quoted(name) + "\n")
                .orElse("");
    }

    private static String text(String place, FirstLook look) {
        StringBuilder text = new StringBuilder();
        text.append(String.format(
                Locale.ROOT, "# Learns %s from a table of %,d rows.%n", oneLine(look.label()), look.rows()));
        appendTraining(text, look.label(), look.rows());
        text.append("# Agents exchange every 10 steps: one of a small network takes less time than an exchange.\n");
        text.append("coupling.period = 10\n\nmodel.hidden = [64, 32]\n");
        if (look.classes().isEmpty()) {
            text.append(
                    "# The label is a number; squared takes its mean, absolute its median, poisson is for counts.\n");
        } else {
            text.append("# Classes: ").append(oneLine(some(look.classes()))).append('\n');
            if (look.isOfNumbers()) {
                text.append("# If more and less matter: squared takes them as numbers.\n");
            }
        }
        text.append("model.loss = ").append(look.loss().label()).append("\n\ndata.format = table\n");
        text.append(place).append('\n');
        if (look.guessed()) {
            text.append("# Guessed by its name or place: is this what you want to learn?\n");
        }
        text.append(labelColumn(Optional.of(look.label())));
        look.leftOut()
                .forEach((column, why) -> text.append("# Left out: ")
                        .append(oneLine(column))
                        .append(", ")
                        .append(why)
                        .append(".\n"));
        text.append("data.features = [\"*\"");
        look.leftOut().keySet().forEach(column -> text.append(", ").append(quoted("!" + column)));
        text.append("]\n");
        text.append(
                "# One row in five is kept for test, one in five of the others for validation, by a hash of the row.\n");
        text.append("data.test-fraction = 0.2\ndata.validation-fraction = 0.2\n");
        return text.toString();
    }

    private static String ofPictures(String place, Optional<String> label, ImageDataSet pictures) {
        ImageShape shape = pictures.shape();
        int size = pictures.train().size();
        StringBuilder text = new StringBuilder();
        text.append(String.format(
                Locale.ROOT,
                "# Learns %d classes from %,d pictures; %,d others are for test.%n",
                pictures.classes(),
                size,
                pictures.test().size()));
        appendTraining(text, pictures.name(), size);
        text.append("model.preset = lenet\n\n").append(place).append('\n').append(labelColumn(label));
        if (ImageDataSets.areFiles(pictures)) {
            text.append(String.format(
                    Locale.ROOT,
                    "# All pictures are made this large; the first has %d x %d pixels.%ndata { height = %d, width = %d }%n",
                    shape.height(),
                    shape.width(),
                    Math.min(USUAL_EXTENT, shape.height()),
                    Math.min(USUAL_EXTENT, shape.width())));
        }
        text.append("# One picture in five of those for training is kept for validation.\n");
        text.append("data.validation-fraction = 0.2\n");
        return text.toString();
    }

    private static void appendTraining(StringBuilder text, String name, long examples) {
        text.append(
                "# bin/quorum train FILE trains; bin/quorum check FILE only looks. All keys: conf/reference.conf\n");
        text.append("name = ").append(quoted(name)).append("\nagents = 2\nbatch-size = 32\n");
        text.append("epochs = ")
                .append(Math.max(FEWEST_EPOCHS, Math.min(MOST_EPOCHS, EXAMPLES / Math.max(1, examples))))
                .append('\n');
        text.append("optimiser { name = nesterov, momentum = 0.9 }\n");
        text.append("learning-rate { initial = 0.02, schedule = plateau }\n");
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

    /** In a comment. */
    private static String oneLine(String text) {
        return text.replaceAll("\\R", " ");
    }
}
