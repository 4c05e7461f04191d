package org.quorumsgd.score;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.compat.Seqs;
import org.quorumsgd.data.image.AgentImages;
import org.quorumsgd.data.image.ImageSamples;
import org.quorumsgd.data.image.PixelType;
import org.quorumsgd.data.image.RowConsumer;

/** The test images of a run as a table: a partition is what an agent judges models by, in its order, so that judging them gives the run's own bits. */
public final class TestImages {
    /** Number of the image in the test split. */
    public static final String ROW = "row";

    private TestImages() {}

    public static Dataset<Row> table(SparkSession session, AgentImages images, String image, String label) {
        boolean isBytes = images.dataSet().test().pixelType() == PixelType.UNSIGNED_BYTE;
        StructType schema = new StructType()
                .add(ROW, DataTypes.IntegerType, false)
                .add(label, DataTypes.StringType, false)
                .add(
                        image,
                        isBytes ? DataTypes.BinaryType : DataTypes.createArrayType(DataTypes.FloatType, false),
                        false);
        int agents = images.split().agents();
        JavaRDD<Row> rows = JavaSparkContext.fromSparkContext(session.sparkContext())
                .parallelize(IntStream.range(0, agents).boxed().toList(), agents)
                .flatMap(agent -> rows(images, agent).iterator());
        return session.createDataFrame(rows, schema);
    }

    private static List<Row> rows(AgentImages images, int agent) {
        int[] numbers = images.plan().testRows(agent);
        List<String> classes = images.dataSet().train().labels().all();
        List<Row> rows = new ArrayList<>(numbers.length);
        ImageSamples.read(images.dataSet().test(), numbers).forEach(new RowConsumer() {
            @Override
            public void bytes(int position, int label, byte[] pixels) {
                rows.add(RowFactory.create(numbers[position], classes.get(label), pixels));
            }

            @Override
            public void floats(int position, int label, float[] pixels) {
                rows.add(RowFactory.create(numbers[position], classes.get(label), Seqs.wrapping(pixels)));
            }
        });
        return rows;
    }
}
