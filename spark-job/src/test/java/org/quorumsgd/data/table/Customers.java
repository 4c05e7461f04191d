package org.quorumsgd.data.table;

import java.sql.Date;
import java.sql.Timestamp;
import java.util.ArrayList;
import java.util.List;
import org.apache.commons.rng.UniformRandomProvider;
import org.apache.commons.rng.sampling.distribution.ZigguratSampler;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.random.Purpose;
import org.quorumsgd.random.RandomStreams;

/** Made-up customers of a telephone company: text, dates and gaps, and two things to learn, who leaves and what a year brings. */
public final class Customers {
    private static final String[] CONTRACTS = {"monthly", "one year", "two years"};
    private static final String[] INTERNET = {"none", "DSL", "fibre"};
    private static final String[] PAYMENTS = {"card", "transfer", "cheque", "direct debit"};
    private static final int INDICATORS = 9;

    private static final StructType SCHEMA = schema();

    private Customers() {}

    private static StructType schema() {
        StructType schema = new StructType()
                .add("customer_id", DataTypes.StringType)
                .add("since", DataTypes.DateType)
                .add("last_call", DataTypes.TimestampType)
                .add("tenure", DataTypes.IntegerType)
                .add("monthly", DataTypes.DoubleType)
                .add("contract", DataTypes.StringType)
                .add("internet", DataTypes.StringType)
                .add("payment", DataTypes.StringType)
                .add("senior", DataTypes.BooleanType);
        for (int i = 0; i < INDICATORS; i++) {
            schema = schema.add("use_" + i, DataTypes.DoubleType);
        }
        return schema.add("revenue", DataTypes.DoubleType).add("churn", DataTypes.StringType);
    }

    /** 20 columns. One in ten values of some columns is missing. */
    public static Dataset<Row> of(SparkSession session, int rows, int partitions) {
        return session.createDataset(range(rows), org.apache.spark.sql.Encoders.INT())
                .repartition(partitions)
                .map(
                        (org.apache.spark.api.java.function.MapFunction<Integer, Row>) Customers::row,
                        org.apache.spark.sql.Encoders.row(SCHEMA));
    }

    private static List<Integer> range(int rows) {
        List<Integer> numbers = new ArrayList<>();
        for (int i = 0; i < rows; i++) {
            numbers.add(i);
        }
        return numbers;
    }

    private static Row row(int number) {
        UniformRandomProvider random = new RandomStreams(7).stream(Purpose.NOISE, 0, number);
        ZigguratSampler.NormalizedGaussian normal = ZigguratSampler.NormalizedGaussian.of(random);
        int tenure = random.nextInt(72);
        int contract = random.nextInt(CONTRACTS.length);
        int internet = random.nextInt(INTERNET.length);
        double monthly = cents(20 + 30 * internet + 10 * random.nextDouble());
        boolean senior = random.nextInt(5) == 0;
        List<Object> row = new ArrayList<>();
        row.add("C" + (100_000 + number));
        row.add(Date.valueOf(java.time.LocalDate.of(2024, 6, 30).minusDays(30L * tenure)));
        row.add(new Timestamp(1_719_000_000_000L + 1000L * random.nextInt(2_000_000)));
        row.add(tenure);
        row.add(random.nextInt(10) == 0 ? null : monthly);
        row.add(CONTRACTS[contract]);
        row.add(random.nextInt(10) == 0 ? null : INTERNET[internet]);
        row.add(PAYMENTS[random.nextInt(PAYMENTS.length)]);
        row.add(senior);
        double use = 0;
        for (int i = 0; i < INDICATORS; i++) {
            double each = cents(normal.sample());
            use += i < 3 ? each : 0;
            row.add(random.nextInt(10) == 0 ? null : each);
        }
        double leaves = 1.5 - 0.05 * tenure - 1.2 * contract + 0.8 * internet + (senior ? 0.7 : 0) + 0.8 * use;
        row.add(cents(12 * monthly * (1 - 0.05 * contract) + 20 * use + 10 * normal.sample()));
        row.add(random.nextDouble() < 1 / (1 + Math.exp(-2 * leaves)) ? "yes" : "no");
        return RowFactory.create(row.toArray());
    }

    private static double cents(double value) {
        return Math.rint(value * 100) / 100;
    }
}
