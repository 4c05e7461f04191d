package org.quorumsgd.data.image;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.TemporalAccessor;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jpountz.xxhash.XXHashFactory;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.config.SplitBy;
import org.quorumsgd.data.Boundaries;
import org.quorumsgd.platform.io.HadoopFiles;
import org.quorumsgd.run.SplitRule;

/**
 * Splits images by a column of times, entities or identifiers. They get the positions and boundaries that a table of the same column gets.
 *
 * @param earlier the rule of the run that is continued or scored
 */
public record ImageSplit(Configuration configuration, Optional<SplitRule> earlier, HadoopFiles files) {
    /** The seed of Spark's xxhash64, by which tables are split. */
    private static final long SEED = 42;

    private static final double MICROS_PER_DAY = 86_400e6;
    private static final Pattern NUMBER = Pattern.compile("[-+]?[0-9]+(\\.[0-9]+)?([eE][-+]?[0-9]{1,2})?");

    /**
     * Splits the images anew, if the configuration or the earlier run names a column. Test images that the files name stay as they are.
     *
     * @throws InvalidInputException if the images lack the column, or cannot be split by it
     */
    public ImageDataSet applied(ImageDataSet images) {
        Optional<SplitBy> stated = SplitBy.stated(configuration);
        Optional<SplitBy> by = stated.or(() -> earlier.map(SplitRule::by));
        Optional<String> column = stated.isPresent()
                ? stated.flatMap(SplitBy::column).flatMap(configuration::value)
                : earlier.flatMap(rule -> rule.columns().stream().findFirst());
        if (column.isEmpty()) {
            return earlier.isEmpty() ? images : notInherited(images);
        }
        ImageSource all = images.train() instanceof RowSelection some ? some.base() : images.train();
        boolean drawsTest = images.train() instanceof RowSelection;
        SplitRule asked = SplitRule.of(
                by.orElseThrow(),
                List.of(column.get()),
                List.of(),
                drawsTest ? configuration.value(Keys.DATA_TEST_FRACTION) : 0,
                configuration.value(Keys.DATA_VALIDATION_FRACTION));
        Optional<List<String>> values = ImageMetadata.column(all, column.get(), DataSettings.of(configuration), files);
        if (values.isEmpty() && stated.isPresent()) {
            throw InvalidInputException.of(
                    "Invalid " + asked.key() + ": " + column.get() + ", which " + images.name()
                            + " does not have (expected a column of the images' Parquet files, or of a CSV file in their folder)");
        }
        return values.map(found -> split(images, all, asked, found)).orElseGet(() -> notInherited(images));
    }

    private ImageDataSet split(ImageDataSet images, ImageSource all, SplitRule asked, List<String> values) {
        long missing = values.stream().filter(String::isEmpty).count();
        if (missing > 0) {
            throw Boundaries.missing(asked, missing);
        }
        boolean isTime = asked.by() == SplitBy.TIME;
        boolean dates = isTime && !values.stream().allMatch(NUMBER.asMatchPredicate());
        double[] positions = values.stream()
                .mapToDouble(value -> !isTime ? uniform(value) : dates ? days(value, asked) : Double.parseDouble(value))
                .toArray();
        TreeMap<Double, Double> counts = new TreeMap<>();
        Arrays.stream(positions).forEach(position -> counts.merge(position, 1.0, Double::sum));
        Boundaries found = new Boundaries(List.copyOf(counts.keySet()), List.copyOf(counts.values()));
        SplitRule own = asked.by() == SplitBy.RANDOM ? asked.atRandom() : found.of(dates ? asked.ofDates() : asked);
        Optional<SplitRule> inherited = earlier.filter(before ->
                        before.by() == own.by() && before.columns().equals(own.columns()) && found.reach(before))
                .flatMap(own::after);
        SplitRule rule = inherited.orElse(own);
        int[] training = IntStream.range(0, positions.length)
                .filter(row -> positions[row] < rule.testStart())
                .toArray();
        int[] test = IntStream.range(0, positions.length)
                .filter(row -> positions[row] >= rule.testStart())
                .toArray();
        BitSet validation = new BitSet();
        IntStream.range(0, training.length)
                .filter(row -> positions[training[row]] >= rule.trainingEnd())
                .forEach(validation::set);
        boolean drawsTest = images.train() instanceof RowSelection;
        ImageDataSet split = new ImageDataSet(
                images.name(),
                drawsTest ? new RowSelection(all, training) : all,
                drawsTest ? new RowSelection(all, test) : images.test(),
                images.unused(),
                new ImageDataSet.Ruled(rule, validation));
        boolean isWarm =
                earlier.isPresent() || configuration.value(Keys.START_FROM).isPresent();
        return isWarm && inherited.isEmpty() && Double.isFinite(rule.trainingEnd()) ? notInherited(split) : split;
    }

    private static ImageDataSet notInherited(ImageDataSet images) {
        String warning = "The split of the run in " + Keys.START_FROM.name()
                + " is not inherited; if the data sets share images, the validation and test figures are too good";
        List<String> warnings =
                Stream.concat(images.unused().stream(), Stream.of(warning)).toList();
        return new ImageDataSet(images.name(), images.train(), images.test(), warnings, images.ruled());
    }

    private static double uniform(String name) {
        byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        return (XXHashFactory.safeInstance().hash64().hash(bytes, 0, bytes.length, SEED) >>> 11) * 0x1p-53;
    }

    /** A time without a zone counts as UTC. */
    private static double days(String text, SplitRule rule) {
        String iso = text.contains(":") ? text.replaceFirst(" ", "T") : text + "T00:00";
        try {
            TemporalAccessor time =
                    DateTimeFormatter.ISO_DATE_TIME.parseBest(iso, OffsetDateTime::from, LocalDateTime::from);
            Instant instant =
                    time instanceof LocalDateTime local ? local.toInstant(ZoneOffset.UTC) : Instant.from(time);
            return (instant.getEpochSecond() * 1e6 + Math.floorDiv(instant.getNano(), 1000)) / MICROS_PER_DAY;
        } catch (DateTimeParseException e) {
            throw InvalidInputException.of(
                    "Invalid value of " + rule.key() + " " + rule.columns().get(0) + ": " + PlainLine.of(text)
                            + " (expected only numbers, or only dates such as 2024-03-01 or 2024-03-01 14:30:00)");
        }
    }
}
