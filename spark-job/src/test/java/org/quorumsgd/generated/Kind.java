package org.quorumsgd.generated;

import static org.quorumsgd.generated.Format.CSV;
import static org.quorumsgd.generated.Format.EXCEL;
import static org.quorumsgd.generated.Format.JSON_LINES;
import static org.quorumsgd.generated.Format.PARQUET;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.spark.sql.types.DataType;
import org.jspecify.annotations.Nullable;

/** What a column holds: its type in Parquet, the formats that can hold it, and how its values are drawn. */
enum Kind {
    SMALL_INTEGER("int"),
    INTEGER("bigint"),
    /** Nearly always 0. */
    RARE_FLAG("int"),
    MONEY("decimal(12,2)"),
    MEASUREMENT("double"),
    BOOLEAN("boolean"),
    CATEGORY("string"),
    POSTCODE("string"),
    REPEATED_ID("string"),
    /** Excel keeps only 15 digits. */
    LONG_ID("bigint", CSV, JSON_LINES, PARQUET),
    ROW_NUMBER("bigint"),
    UNIQUE_ID("string"),
    FREE_TEXT("string"),
    DATE("date"),
    TIMESTAMP("timestamp"),
    TIME_OF_DAY("string", CSV, EXCEL),
    CONSTANT("string"),
    EMPTY("string"),
    WORD_LIST("array<string>", JSON_LINES, PARQUET),
    ID_LIST("array<bigint>", JSON_LINES, PARQUET),
    VECTOR("array<double>", JSON_LINES, PARQUET),
    STRUCT("struct<`zip code`:string,`a.b`:double,inner:struct<n:bigint>>", JSON_LINES, PARQUET),
    /** The objects of a JSON file are structs. */
    MAP("map<string,double>", PARQUET);

    static final List<String> WORDS = List.of(
            "north",
            "Süd",
            "New York",
            "a,b",
            "x;y",
            "5\" disk",
            "it's",
            "東京",
            "C:\\temp",
            "<none>",
            "R&D",
            "#1",
            "A",
            "a",
            "Total",
            "50+");

    final String sql;

    @SuppressWarnings("ImmutableEnumChecker") // made by List.of
    private final List<Format> only;

    Kind(String sql, Format... only) {
        this.sql = sql;
        this.only = List.of(only);
    }

    DataType type() {
        return DataType.fromDDL(sql);
    }

    boolean fits(Format format) {
        return only.isEmpty() || only.contains(format);
    }

    /** Draws the shape of a column, and returns what draws its values, to be called row after row. */
    IntFunction<@Nullable Object> values(SplittableRandom random) {
        int levels = random.nextInt(2, WORDS.size() + 1);
        double scale = Math.pow(10, random.nextInt(-5, 9));
        int days = List.of(20, 400, 20_000).get(random.nextInt(3));
        return switch (this) {
            case SMALL_INTEGER -> row -> random.nextInt(levels) - 1;
            case INTEGER -> row -> Math.round(Math.exp(levels + random.nextGaussian()));
            case RARE_FLAG -> row -> random.nextInt(200) == 0 ? 1 : 0;
            case MONEY -> row -> BigDecimal.valueOf(random.nextLong(-500, 100L << levels), 2);
            case MEASUREMENT -> row -> scale * (levels + random.nextGaussian());
            case BOOLEAN -> row -> random.nextInt(levels) == 0;
            case CATEGORY -> row -> WORDS.get(skewed(random, levels));
            case POSTCODE -> row -> String.format(Locale.ROOT, "%05d", 1067 + 2311 * skewed(random, 40));
            case REPEATED_ID -> row -> "C-" + (row / 8 + skewed(random, 10 * levels));
            case LONG_ID -> row -> 9_007_199_254_740_993_000L + skewed(random, 10 * levels);
            case ROW_NUMBER -> row -> row + 1L;
            case UNIQUE_ID -> row -> new UUID(random.nextLong(), random.nextLong()).toString();
            case FREE_TEXT -> row -> String.join(random.nextInt(9) == 0 ? "\n" : " ", words(random, 2, 9));
            case DATE -> row -> LocalDate.of(2025, 3, 1).minusDays(random.nextInt(days));
            case TIMESTAMP ->
                row -> Instant.parse("2025-03-01T00:00:00Z").minusSeconds(random.nextLong(86_400L * days));
            case TIME_OF_DAY -> row -> LocalTime.ofSecondOfDay(60L * random.nextInt(24 * 60));
            case CONSTANT -> row -> "EUR";
            case EMPTY -> row -> null;
            case WORD_LIST -> row -> words(random, 0, 5);
            case ID_LIST ->
                row -> random.longs(random.nextInt(6), 1, 20L * levels).boxed().toList();
            case VECTOR -> row -> random.doubles(levels).boxed().toList();
            case STRUCT -> row -> struct(random);
            case MAP ->
                row -> words(random, 0, 4).stream()
                        .distinct()
                        .collect(Collectors.toMap(
                                word -> word, word -> random.nextDouble(scale), Double::sum, LinkedHashMap::new));
        };
    }

    private static Map<String, @Nullable Object> struct(SplittableRandom random) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("zip code", WORDS.get(random.nextInt(4)));
        fields.put("a.b", random.nextInt(5) == 0 ? null : random.nextDouble());
        fields.put("inner", random.nextInt(5) == 0 ? null : Map.of("n", random.nextLong(9)));
        return fields;
    }

    private static List<String> words(SplittableRandom random, int fewest, int most) {
        return IntStream.range(0, random.nextInt(fewest, most + 1))
                .mapToObj(word -> WORDS.get(random.nextInt(WORDS.size())))
                .toList();
    }

    /** Small numbers are frequent, and large ones rare. */
    private static int skewed(SplittableRandom random, int bound) {
        return (int) (bound * Math.pow(random.nextDouble(), 3));
    }
}
