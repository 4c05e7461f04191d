package org.quorumsgd.data.image;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.rng.sampling.ArraySampler;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.DataFormat;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.data.PerCommand;
import org.quorumsgd.model.learning.RowOrder;
import org.quorumsgd.platform.io.Archives;
import org.quorumsgd.platform.io.DataProblems;
import org.quorumsgd.platform.io.HadoopFile;
import org.quorumsgd.platform.io.HadoopFiles;
import org.quorumsgd.platform.io.ResourceFile;
import org.quorumsgd.random.Purpose;
import org.quorumsgd.random.RandomStreams;

/** Opens data sets; every problem of both splits is one line of one {@link InvalidInputException}. */
public final class ImageDataSets {
    private static final Pattern CIFAR_BATCH = Pattern.compile("data_batch_[0-9]+\\.bin");
    private static final PerCommand<DataSettings, ImageDataSet> OPENED = new PerCommand<>();

    private ImageDataSets() {}

    /** Opens a data set once for all runs of a command, which has one Hadoop configuration. */
    public static ImageDataSet openOnce(DataSettings settings, Configuration hadoop) {
        return OPENED.get(hadoop, settings, one -> open(one, HadoopFiles.of(hadoop)));
    }

    /** Returns whether the files at a path are Parquet files, perhaps in folders of splits or partitions. */
    public static boolean isParquet(HadoopFiles files, String path) {
        return DetectedFormat.isParquet(files, DetectedFormat.entries(files, path));
    }

    public static ImageDataSet open(DataSettings settings, HadoopFiles files) {
        DataFormat format =
                settings.format() == DataFormat.AUTO ? DetectedFormat.of(files, settings.path()) : settings.format();
        return switch (format) {
            case DIGITS -> digits();
            case IDX -> idx(files, settings);
            case CIFAR10, CIFAR100 -> cifar(files, settings, format);
            case PARQUET -> parquet(files, settings);
            case FOLDER -> folder(files, settings);
            case AUTO -> throw new IllegalStateException("the files have a format");
            case TABLE -> throw new IllegalArgumentException("A table has rows, not images");
        };
    }

    /** Every fifth image (index 4, 9, ...) is a test image. */
    static ImageDataSet digits() {
        ImageSource all = IdxSource.open(
                new ResourceFile("digits/images-idx3-ubyte.gz"),
                new ResourceFile("digits/labels-idx1-ubyte.gz"),
                DataSettings.digits(),
                null);
        return new ImageDataSet("digits", select(all, row -> row % 5 != 4), select(all, row -> row % 5 == 4));
    }

    private static ImageSource select(ImageSource all, IntPredicate wanted) {
        return new RowSelection(
                all, IntStream.range(0, all.size()).filter(wanted).toArray());
    }

    private static ImageDataSet idx(HadoopFiles files, DataSettings settings) {
        IdxNames names = IdxNames.of(files, settings.path());
        return bothSplits(files, settings, (split, training) -> {
            DataProblems problems = new DataProblems();
            Path images = names.file(split, IdxNames.IMAGES, problems);
            Path labels = names.file(split, IdxNames.LABELS, problems);
            problems.throwIfAny();
            return IdxSource.open(files.file(images), files.file(labels), settings, training);
        });
    }

    /** Of CIFAR-10 as many batches as there are. */
    private static ImageDataSet cifar(HadoopFiles files, DataSettings settings, DataFormat format) {
        Path directory = files.directory(settings.path());
        boolean isTen = format == DataFormat.CIFAR10;
        CifarSource.Labels labels =
                CifarSource.Labels.of(isTen, settings.classes().orElse(100));
        return bothSplits(files, settings, (split, training) -> {
            List<Path> found = isTen && split == NamedSplit.TRAIN ? batches(files, directory) : List.of();
            Path usual = new Path(
                    directory,
                    split == NamedSplit.TEST
                            ? isTen ? "test_batch.bin" : "test.bin"
                            : isTen ? "data_batch_1.bin" : "train.bin");
            List<HadoopFile> all = (found.isEmpty() ? List.of(usual) : found)
                    .stream().map(files::file).toList();
            return KeptSource.of(CifarSource.open(all, labels), null);
        });
    }

    private static List<Path> batches(HadoopFiles files, Path directory) {
        return files.entries(directory).stream()
                .map(FileStatus::getPath)
                .filter(file -> CIFAR_BATCH.matcher(file.getName()).matches())
                .toList();
    }

    private static ImageDataSet parquet(HadoopFiles files, DataSettings settings) {
        TableFiles tables = new TableFiles(files);
        String testPath = settings.testPath().isEmpty() && tables.hasTest(settings.path())
                ? settings.path()
                : settings.testPath();
        if (testPath.isEmpty()) {
            List<HadoopFile> table = tables.of(settings.path(), NamedSplit.TRAIN);
            return heldOut(files, settings, KeptSource.of(ParquetSource.open(table, settings, null), null));
        }
        return bothSplits(files, settings, (split, training) -> {
            List<HadoopFile> table = tables.of(split == NamedSplit.TRAIN ? settings.path() : testPath, split);
            ImageSource ofTraining = training instanceof KeptSource kept ? kept.source() : null;
            return KeptSource.of(ParquetSource.open(table, settings, (ParquetSource) ofTraining), null);
        });
    }

    private static ImageDataSet folder(HadoopFiles files, DataSettings settings) {
        FolderLayout layout = layout(files, settings.path(), settings);
        Optional<FolderLayout> elsewhere = settings.testPath().isEmpty()
                ? Optional.empty()
                : Optional.of(layout(files, settings.testPath(), settings));
        FolderLayout.Splits splits = elsewhere
                .map(other -> new FolderLayout.Splits(layout.training(), Optional.of(other.all())))
                .orElseGet(layout::splits);
        FolderSource train = FolderSource.open(splits.training(), settings, null);
        Optional<LabelledImages> test = splits.test();
        ImageDataSet both = test.isEmpty()
                ? heldOut(files, settings, KeptSource.of(train, null))
                : new ImageDataSet(
                        name(files, settings),
                        KeptSource.of(train, null),
                        KeptSource.of(FolderSource.open(test.get(), settings, train), null));
        List<String> unused = Stream.concat(Stream.of(layout), elsewhere.stream())
                .flatMap(each -> each.unused().stream())
                .toList();
        return new ImageDataSet(both.name(), both.train(), both.test(), unused, null);
    }

    static FolderLayout layout(HadoopFiles files, String path, DataSettings settings) {
        return new FolderLayout(
                ImageFolder.of(files, files.directory(path)), settings.decoding(), settings.labelColumn());
    }

    /** Test images drawn from the only images there are, the same for all seeds of a run. */
    private static ImageDataSet heldOut(HadoopFiles files, DataSettings settings, ImageSource all) {
        int test = (int) Math.round(all.size() * settings.testFraction());
        boolean needsNone =
                settings.testFraction() == 0 && settings.format() == DataFormat.PARQUET; // as when an estimator fits
        if ((test == 0 && !needsNone) || test == all.size()) {
            throw InvalidInputException.of("Invalid " + Keys.DATA_TEST_FRACTION.name() + ": " + settings.testFraction()
                    + " (expected some of " + all.size() + " images for test and some for training, or "
                    + Keys.DATA_TEST_PATH.name() + ")");
        }
        int[] drawn =
                ArraySampler.shuffle(new RandomStreams(0).stream(Purpose.SPLIT, 0, 0), RowOrder.natural(all.size()));
        return new ImageDataSet(
                name(files, settings),
                new RowSelection(all, Arrays.stream(drawn).skip(test).sorted().toArray()),
                new RowSelection(all, Arrays.stream(drawn).limit(test).sorted().toArray()));
    }

    /** Opens one split; the training split, which comes first, says what both have in common. */
    private interface Opening {
        ImageSource open(NamedSplit split, @Nullable ImageSource training);
    }

    private static ImageDataSet bothSplits(HadoopFiles files, DataSettings settings, Opening opening) {
        DataProblems problems = new DataProblems();
        ImageSource train = problems.attempt(() -> opening.open(NamedSplit.TRAIN, null));
        ImageSource test = problems.attempt(() -> opening.open(NamedSplit.TEST, train));
        if (train == null || test == null) {
            throw problems.exception();
        }
        if (!train.shape().equals(test.shape())) {
            problems.invalid(
                    "shape of the test images of " + files.qualified(settings.path()),
                    test.shape(),
                    train.shape() + " as in training");
        }
        if (train.pixelType() != test.pixelType()) {
            problems.invalid(
                    "pixel type of the test images of " + files.qualified(settings.path()),
                    test.pixelType(),
                    train.pixelType() + " as in training");
        }
        problems.throwIfAny();
        return new ImageDataSet(name(files, settings), train, test);
    }

    private static String name(HadoopFiles files, DataSettings settings) {
        String path = settings.path();
        return Archives.isIn(path)
                ? new Path(path).getName()
                : files.qualified(path).getName();
    }
}
