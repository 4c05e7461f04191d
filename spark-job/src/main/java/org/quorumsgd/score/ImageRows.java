package org.quorumsgd.score;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.backend.saved.SavedRun;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.data.image.AgentImages;
import org.quorumsgd.data.image.DataPlan;
import org.quorumsgd.data.image.DataSettings;
import org.quorumsgd.data.image.FoundImages;
import org.quorumsgd.data.image.ImageDataSet;
import org.quorumsgd.data.image.ImageDataSets;
import org.quorumsgd.data.image.ImageFolder;
import org.quorumsgd.data.image.ImageReading;
import org.quorumsgd.data.image.ImageSplit;
import org.quorumsgd.data.image.PackedImages;
import org.quorumsgd.data.reading.TableFormats;
import org.quorumsgd.platform.io.Archives;
import org.quorumsgd.platform.io.HadoopFiles;

/** Makes rows of the images that a run's model is applied to, from every form of data that training takes. */
record ImageRows(SavedRun run, SparkSession session) {
    /** The column of an image's file. */
    static final String PATH = "path";

    /** The values of {@code --data-format} that name images and no format of Spark's, and Spark's own, which ignores EXIF orientation. */
    private static final Set<String> OWN_FORMATS = Set.of("image", "folder", "idx", "cifar10", "cifar100");

    private static final String FOLDER = "_quorum_folder";
    private static final String FILE = "_quorum_file";
    private static final int FILES_PER_TASK = 5_000;
    private static final int PACKED_IMAGES_PER_TASK = 20_000;

    private interface PixelCheck extends UnaryOperator<float[]>, Serializable {}

    /** Returns the run's own test images. A partition is what one agent evaluates, in its order, so the metrics are the run's own. */
    RunRows.Rows test() {
        Configuration configuration = run.configuration();
        ImageDataSet dataSet = new ImageSplit(configuration, run.split(), files())
                .applied(ImageDataSets.open(DataSettings.of(configuration), files()));
        DataPlan plan = AgentImages.of(dataSet, configuration).plan();
        return ofParts(
                IntStream.range(0, configuration.value(Keys.AGENTS))
                        .mapToObj(agent -> new SourceRows.Part(dataSet.test(), plan.testRows(agent), null, true))
                        .toList(),
                pixels -> pixels);
    }

    /**
     * Returns the images at a path, unless it holds a table that is read like any other.
     *
     * @param notes receives the names of files that are not images
     */
    Optional<RunRows.Rows> at(Table table, String format, Consumer<String> notes) {
        String path = table.name();
        boolean isOwn = OWN_FORMATS.contains(format.toLowerCase(Locale.ROOT));
        if (!isOwn && (!format.equals(TableFormats.DEFAULT) || !table.isPath(session))) {
            return Optional.empty();
        }
        HadoopFiles files = files();
        if (ImageDataSets.isParquet(files, path) && !isOwn) {
            if (Archives.isIn(path)
                    && !session.sparkContext().isLocal()) { // Executors lack the driver's unpacked copy.
                throw InvalidInputException.of(
                        "Invalid --data: " + path + " (expected unpacked Parquet files on a cluster)");
            }
            boolean isNested = Archives.isIn(path) || files.isDirectory(new Path(files.qualified(path), "train"));
            return isNested
                    ? Optional.of(of(session.read()
                            .option("recursiveFileLookup", true)
                            .option("pathGlobFilter", "*.parquet")
                            .parquet(files.qualified(path).toString())))
                    : Optional.empty();
        }
        List<String> classes = run.card().classes();
        List<PackedImages> packed = PackedImages.at(files, path, DataSettings.of(run.configuration()), classes.size());
        if (!packed.isEmpty()) {
            ImageReading reading = run.images();
            return Optional.of(ofParts(
                    packed.stream().flatMap(ImageRows::parts).toList(),
                    pixels -> reading.onTrainedScale(pixels, "in " + path)));
        }
        FoundImages found = FoundImages.at(files, path, labelColumn(), classes);
        if (found.groups().isEmpty() && isOwn) {
            throw InvalidInputException.of(
                    "Invalid --data: " + path + " (expected an image file, or a folder with images)");
        }
        if (found.groups().isEmpty()) {
            return Optional.empty();
        }
        found.warnings().forEach(notes);
        return Optional.of(ofFiles(found.groups()));
    }

    private static Stream<SourceRows.Part> parts(PackedImages file) {
        int size = file.source().size();
        return IntStream.iterate(0, first -> first < size, first -> first + PACKED_IMAGES_PER_TASK)
                .mapToObj(first -> new SourceRows.Part(
                        file.source(),
                        IntStream.range(first, Math.min(size, first + PACKED_IMAGES_PER_TASK))
                                .toArray(),
                        file.path(),
                        file.hasLabels()));
    }

    private RunRows.Rows ofParts(List<SourceRows.Part> parts, PixelCheck check) {
        String image = run.configuration().value(Keys.DATA_IMAGE_COLUMN);
        Dataset<Row> table = SourceRows.table(session, parts, image, labelColumn());
        ModelColumns records = ModelColumns.ofRecords(table.schema(), image);
        ModelColumns.Reader reader = records.reader();
        ModelColumns checked =
                new ModelColumns(records.columns(), model -> reader.open(model).andThen(check));
        return RunRows.Rows.of(table, checked, Set.of(image), label(table));
    }

    /** The rows hold only names. A file is read when its pixels are needed, so a batch of rows never holds a batch of photographs. */
    private RunRows.Rows ofFiles(List<FoundImages.Group> groups) {
        List<ImageFolder> folders =
                groups.stream().map(FoundImages.Group::folder).toList();
        List<@Nullable String[]> names = new ArrayList<>();
        for (int i = 0; i < groups.size(); i++) {
            for (String file : groups.get(i).files()) {
                names.add(new @Nullable String[] {
                    Integer.toString(i), file, groups.get(i).labels().get(file)
                });
            }
        }
        JavaSparkContext context = JavaSparkContext.fromSparkContext(session.sparkContext());
        int tasks = Math.min(names.size(), Math.max(context.defaultParallelism(), names.size() / FILES_PER_TASK));
        JavaRDD<Row> rows = context.parallelize(names, tasks).map(name -> {
            int folder = Integer.parseInt(Objects.requireNonNull(name[0]));
            return RowFactory.create(
                    folders.get(folder).path(Objects.requireNonNull(name[1])), name[2], folder, name[1]);
        });
        Dataset<Row> table = session.createDataFrame(
                rows,
                new StructType()
                        .add(PATH, DataTypes.StringType, false)
                        .add(labelColumn(), DataTypes.StringType)
                        .add(FOLDER, DataTypes.IntegerType, false)
                        .add(FILE, DataTypes.StringType, false));
        table = groups.stream().allMatch(group -> group.labels().isEmpty()) ? table.drop(labelColumn()) : table;
        ImageReading reading = run.images();
        ModelColumns pixels = new ModelColumns(List.of(Names.column(FOLDER), Names.column(FILE)), model -> row -> {
            ImageFolder folder = folders.get(row.getInt(0));
            String file = row.getUTF8String(1).toString();
            return reading.ofFile(folder.content(file), folder.path(file));
        });
        return RunRows.Rows.of(table, pixels, Set.of(FOLDER, FILE), label(table));
    }

    /** Returns the rows of a table. Its images are in the column that training read, or else in the only one that can hold images. */
    RunRows.Rows of(Dataset<Row> table) {
        String trained = run.configuration().value(Keys.DATA_IMAGE_COLUMN);
        List<String> names = List.of(table.columns());
        List<String> possible = names.stream()
                .filter(name -> ImageColumn.accepts(table.schema().apply(name).dataType()))
                .toList();
        boolean isDefault = trained.equals(Keys.DATA_IMAGE_COLUMN.defaultValue());
        String image = isDefault && !names.contains(trained) && possible.size() == 1 ? possible.get(0) : trained;
        if (!names.contains(image)) {
            throw InvalidInputException.of(
                    "Invalid column: " + image + " (expected one of " + String.join(", ", names) + ")");
        }
        StructField field = table.schema().apply(image);
        ModelColumns pixels = ImageColumn.of(table.schema(), Names.column(image), field, run.images());
        Optional<Column> path = names.stream().anyMatch(PATH::equalsIgnoreCase)
                ? Optional.empty()
                : ImageColumn.path(Names.column(image), field.dataType());
        Dataset<Row> named = path.map(column -> table.select(column.as(PATH), functions.col("*")))
                .orElse(table);
        return RunRows.Rows.of(named, pixels, Set.of(image), label(table));
    }

    private Optional<String> label(Dataset<Row> table) {
        return RunRows.label(table, labelColumn());
    }

    private String labelColumn() {
        return run.configuration().value(Keys.DATA_LABEL_COLUMN);
    }

    private HadoopFiles files() {
        return HadoopFiles.of(run.hadoop());
    }
}
