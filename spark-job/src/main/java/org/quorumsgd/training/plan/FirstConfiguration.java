package org.quorumsgd.training.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.spark.SparkConf;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.ModelPreset;
import org.quorumsgd.config.Notice;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.config.Setting;
import org.quorumsgd.data.image.DataSettings;
import org.quorumsgd.data.image.ImageSurvey;
import org.quorumsgd.data.init.FirstLook;
import org.quorumsgd.platform.io.HadoopFiles;
import org.quorumsgd.platform.resources.Processor;
import org.quorumsgd.training.workload.TableSession;
import org.quorumsgd.training.workload.Workload;

/**
 * The configuration that {@code init} writes for a table or for images, with its reasons as comments.
 *
 * @param hints comments that follow the settings of the data
 * @param remarks what the terminal should show, one line each
 * @param images the choices behind the draft, if the data are images
 */
public record FirstConfiguration(Draft draft, String hints, List<String> remarks, Optional<ImageRecipe> images) {
    private static final String USAGE =
            "\nTrain with bin/quorum train FILE, or try it first with bin/quorum check FILE. All keys: conf/reference.conf";

    private static final double TEST_FRACTION = 0.2;

    /** Finds what a preset computes on. It may warn or throw, and is asked as soon as the kind of data is known. */
    @FunctionalInterface
    interface Processors {
        Processor of(ModelPreset preset);
    }

    static FirstConfiguration of(DataSource data, List<Setting> stated, Planner planner, Processors processors) {
        Optional<ImageSurvey> images = data.isPath() && data.options().isEmpty()
                ? ImageSurvey.ifImages(
                        DataSettings.of(ConfigurationLoader.from(data.settings(), List.of())),
                        HadoopFiles.of(planner.hadoop()),
                        () -> processors.of(ModelPreset.RESNET))
                : Optional.empty();
        if (images.isPresent()) {
            return ofImages(data, stated, images.get(), processors.of(ModelPreset.RESNET));
        }
        Processor processor = processors.of(ModelPreset.TABLE);
        return TableSession.with(session -> {
            FirstLook look = FirstLook.at(
                    session, ConfigurationLoader.from(data.withoutLabel(), List.of(TableChoices.FORMAT)), data.label());
            Supplier<ClusterFacts> cluster = () -> ClusterFacts.of(session.sparkContext());
            Draft draft = new Draft(source(data, look), choices(look), stated).loadable();
            Optional<ChosenAgents> agents = agents(planner, draft, look, cluster, processor);
            List<String> remarks = new ArrayList<>(remarks(look));
            cluster.get().assumption().ifPresent(remarks::add);
            agents.filter(any -> !draft.own().states(Keys.AGENTS))
                    .map(ChosenAgents::text)
                    .ifPresent(remarks::add);
            return new FirstConfiguration(
                    agents.map(draft::with).orElse(draft), hints(look), remarks, Optional.empty());
        });
    }

    private static FirstConfiguration ofImages(
            DataSource data, List<Setting> stated, ImageSurvey survey, Processor processor) {
        Configuration own = ConfigurationLoader.partial(stated);

        ClusterFacts cluster = ClusterFacts.of(new SparkConf(), List.of());
        ImageRecipe recipe = ImageRecipe.of(survey, cluster, processor);
        String column = survey.imageColumn();
        List<Setting> source =
                new ArrayList<>(List.of(Setting.of(Keys.NAME, survey.dataSet().name(), recipe.summary() + USAGE)));
        source.addAll(data.settings());
        if (!column.equals(Keys.DATA_IMAGE_COLUMN.defaultValue())) {
            source.add(Setting.of(Keys.DATA_IMAGE_COLUMN, column));
        }
        List<Setting> choices = recipe.choices(own);
        return new FirstConfiguration(
                new Draft(source, choices, stated),
                "",
                Stream.concat(recipe.remarks().stream(), cluster.assumption().stream())
                        .toList(),
                Optional.of(recipe));
    }

    /** Estimates the size of a table that cannot be trained as it is, because the user may still correct its file. */
    private static Optional<ChosenAgents> agents(
            Planner planner, Draft draft, FirstLook look, Supplier<ClusterFacts> cluster, Processor processor) {
        try {
            return planner.agents(draft, cluster, processor);
        } catch (InvalidInputException e) {
            long rows =
                    Math.round(look.rows() * (1 - TEST_FRACTION) * (1 - TableChoices.validationFraction(look.rows())));
            return Optional.of(ChosenAgents.forTable(
                    cluster.get(), processor, new ChosenAgents.Table(rows, look.parameters(), 0), Optional.empty()));
        }
    }

    /** Returns how the columns of a table are treated, which only the statistics of its training rows say, or how long images will train. */
    public List<String> forecast(Planner planner) {
        try {
            return images.map(recipe -> List.of(TrainingTime.of(recipe)))
                    .orElseGet(() -> Workload.prepare(draft.configuration(), planner.hadoop())
                            .columnTreatments());
        } catch (InvalidInputException e) {
            return e.problems().stream()
                    .map(line -> Notice.warning("training will report: " + line).toString())
                    .toList();
        }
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

    /** Returns the file that {@code init} writes. */
    public String text() {
        return Setting.render(draft.source()) + hints + "\n" + Setting.render(draft.choices());
    }

    private static List<Setting> source(DataSource data, FirstLook look) {
        String summary = String.format(
                Locale.ROOT, "Predicts %s from a table of %,d rows.", PlainLine.of(look.label()), look.rows());
        List<Setting> source =
                new ArrayList<>(List.of(Setting.of(Keys.NAME, data.runName(), summary + USAGE), TableChoices.FORMAT));
        source.addAll(data.withoutLabel());
        source.add(Setting.of(
                Keys.DATA_LABEL_COLUMN,
                look.label(),
                look.guessed() ? "Guessed from its name or place. Is this the column that you want to predict?" : ""));
        return source;
    }

    private static String hints(FirstLook look) {
        StringBuilder text = new StringBuilder();
        if (!look.classes().isEmpty()) {
            text.append("# Classes: " + PlainLine.of(some(look.classes())) + "\n");
        }
        look.warnings().forEach(warning -> text.append(PlainLine.of("# Warning: " + warning + ".") + "\n"));
        text.append(
                "# check shows how each column is treated. To change that: data.column-kinds = [\"COLUMN=category\"]\n");
        likelyTime(look)
                .ifPresent(column -> text.append(
                        "# To predict later rows, test on the newest ones, and then train once more on all rows:\n# "
                                + Setting.render(List.of(Setting.of(Keys.DATA_TIME_COLUMN, Optional.of(column))))
                                + "# selection.refit = true\n"));
        return text.toString();
    }

    private static List<Setting> choices(FirstLook look) {
        String loss = look.classes().isEmpty()
                ? "The label is a number: squared predicts its mean, absolute its median, and poisson is for counts."
                : "The label has classes."
                        + (look.isOfNumbers()
                                ? " If the order of these numbers matters, squared treats the label as a quantity."
                                : "");
        String features = look.leftOut().entrySet().stream()
                .map(column -> PlainLine.of("Left out: " + column.getKey() + ", because " + column.getValue() + "."))
                .collect(Collectors.joining("\n"));
        return List.of(
                Setting.of(
                        Keys.MODEL_PRESET,
                        ModelPreset.TABLE,
                        "The batch size, the learning rate and the length of the run follow from the data; check prints them."),
                Setting.of(Keys.MODEL_LOSS, look.loss(), loss),
                Setting.of(
                        Keys.DATA_FEATURES,
                        Stream.concat(
                                        Stream.of("*"),
                                        look.leftOut().keySet().stream().map(column -> "!" + column))
                                .toList(),
                        features.isEmpty() ? "All other columns are features." : features),
                look.split()
                        .map(column -> Setting.of(
                                Keys.DATA_SPLIT_COLUMN,
                                Optional.of(column),
                                "This column says which rows are for training, validation and test."))
                        .orElse(Setting.of(
                                Keys.DATA_TEST_FRACTION,
                                TEST_FRACTION,
                                "A hash of each row holds out one in five for the test.")),
                TableChoices.validation(look.rows()));
    }

    private static String some(List<String> classes) {
        int most = 20;
        return classes.size() <= most
                ? String.join(", ", classes)
                : String.join(", ", classes.subList(0, most)) + " and " + (classes.size() - most) + " more";
    }
}
