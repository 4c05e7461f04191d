package org.quorumsgd.suite;

import java.util.ArrayList;
import java.util.List;
import org.apache.commons.rng.UniformRandomProvider;
import org.apache.spark.api.java.function.MapFunction;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.random.Purpose;
import org.quorumsgd.random.RandomStreams;

/**
 * Made-up people in the manner of the UCI Adult table: numbers, text and gaps, and whether someone earns more than 50K. That depends on
 * bumps, steps and products of the columns, and on chance: not even who knows the formula is always right.
 */
public final class IncomeTable {
    static final String LABEL = "income";
    static final List<String> NUMBERS = List.of("age", "years_of_education", "hours", "gain", "loss");
    static final List<String> TEXTS = List.of("employer", "marriage", "occupation", "region");

    private static final String[] EMPLOYERS = {"private", "own", "own, incorporated", "city", "state", "country"};
    private static final String[] MARRIAGES = {"never", "married", "apart", "divorced", "widowed"};
    private static final int OCCUPATIONS = 14;
    private static final int REGIONS = 40;

    private static final StructType SCHEMA = new StructType()
            .add("age", DataTypes.IntegerType)
            .add("years_of_education", DataTypes.IntegerType)
            .add("hours", DataTypes.IntegerType)
            .add("gain", DataTypes.DoubleType)
            .add("loss", DataTypes.DoubleType)
            .add("employer", DataTypes.StringType)
            .add("marriage", DataTypes.StringType)
            .add("occupation", DataTypes.StringType)
            .add("region", DataTypes.StringType)
            .add(LABEL, DataTypes.StringType);

    private IncomeTable() {}

    public static Dataset<Row> of(SparkSession session, long rows) {
        return session.range(rows).map((MapFunction<Long, Row>) IncomeTable::row, Encoders.row(SCHEMA));
    }

    private static Row row(long number) {
        UniformRandomProvider random = new RandomStreams(1).stream(Purpose.NOISE, 0, number);
        int age = 17 + (int) (60 * Math.pow(random.nextDouble(), 1.4));
        int years = Math.min(16, 6 + random.nextInt(6) + random.nextInt(7));
        int hours = random.nextInt(3) == 0 ? 10 + random.nextInt(70) : 40;
        double gain = random.nextInt(12) == 0 ? 100 * random.nextInt(150) : 0;
        double loss = random.nextInt(20) == 0 ? 100 * random.nextInt(30) : 0;
        int employer = Math.max(0, random.nextInt(16) - 10);
        int marriage = age < 25 ? random.nextInt(8) / 7 : random.nextInt(MARRIAGES.length + 3) % MARRIAGES.length;
        int occupation = random.nextInt(OCCUPATIONS);
        int region = (int) (REGIONS * Math.pow(random.nextDouble(), 3));
        boolean married = marriage == 1;
        double prime = Math.exp(-Math.pow((age - 48) / 14.0, 2));
        double odds = -4.6
                + 2.6 * prime
                + (married ? 1.4 + 0.35 * (years - 10) : 0.15 * (years - 10))
                + (occupation % 5 - 2) * (years > 11 ? 0.9 : 0.3)
                + (hours > 45 ? 0.8 : hours < 30 ? -1.2 : 0)
                + (employer == 2 ? 1 : employer == 1 ? -0.5 : 0)
                + (gain > 5000 ? 6 : gain > 0 ? -1 : 0)
                + (loss > 1500 ? 2 : 0);
        List<Object> row = new ArrayList<>(List.of(age, years, hours, gain, loss));
        row.add(random.nextInt(16) == 0 ? null : EMPLOYERS[employer]);
        row.add(MARRIAGES[marriage]);
        row.add(random.nextInt(16) == 0 ? null : "occupation " + occupation);
        row.add("region " + region);
        row.add(random.nextDouble() < 1 / (1 + Math.exp(-1.5 * odds)) ? ">50K" : "<=50K");
        return RowFactory.create(row.toArray());
    }
}
