package org.quorumsgd.score;

import java.io.Serializable;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.data.image.ImageSamples;
import org.quorumsgd.data.image.ImageSource;
import org.quorumsgd.data.image.PixelType;
import org.quorumsgd.data.image.RowConsumer;
import org.quorumsgd.platform.compat.Seqs;

/** Turns the rows of image sources into a table of their number, label and pixels, and of their path where there is one. */
final class SourceRows {
    /** The column of an image's number in its split or file. */
    static final String ROW = "row";

    private SourceRows() {}

    /**
     * The rows of one partition.
     *
     * @param file the file that holds all these images; null if the source says where each is, or nobody does
     */
    @SuppressWarnings("ArrayRecordComponent") // parts are never compared
    record Part(ImageSource source, int[] rows, @Nullable String file, boolean hasLabels) implements Serializable {
        private Optional<String> path(int row) {
            return Optional.ofNullable(file).or(() -> source.path(row));
        }
    }

    static Dataset<Row> table(SparkSession session, List<Part> parts, String image, String label) {
        boolean isBytes = parts.stream().allMatch(part -> part.source().pixelType() == PixelType.UNSIGNED_BYTE);
        StructType schema = new StructType()
                .add(ImageRows.PATH, DataTypes.StringType)
                .add(ROW, DataTypes.IntegerType, false)
                .add(label, DataTypes.StringType, !parts.stream().allMatch(Part::hasLabels))
                .add(
                        image,
                        isBytes ? DataTypes.BinaryType : DataTypes.createArrayType(DataTypes.FloatType, false),
                        false);
        JavaRDD<Row> rows = JavaSparkContext.fromSparkContext(session.sparkContext())
                .parallelize(IntStream.range(0, parts.size()).boxed().toList(), parts.size())
                .flatMap(part -> new Rows(parts.get(part), isBytes));
        Dataset<Row> table = session.createDataFrame(rows, schema);
        table = parts.stream().anyMatch(Part::hasLabels) ? table : table.drop(label);
        return parts.stream()
                        .anyMatch(part -> part.rows().length > 0 && part.path(0).isPresent())
                ? table
                : table.drop(ImageRows.PATH);
    }

    /** Makes one row at a time, because the images may not fit into the heap. */
    private static final class Rows implements Iterator<Row>, RowConsumer {
        private final Part part;
        private final boolean isBytes;
        private final List<String> classes;
        private final ImageSamples samples;
        private Object pixels = "";
        private int next;

        Rows(Part part, boolean isBytes) {
            this.part = part;
            this.isBytes = isBytes;
            this.classes = part.source().labels().all();
            this.samples = ImageSamples.readInOrder(part.source(), part.rows());
        }

        @Override
        public boolean hasNext() {
            return next < samples.size();
        }

        @Override
        public Row next() {
            samples.hand(new int[] {next}, this);
            int row = part.rows()[next];
            String label = classes.get(samples.label(next++));
            return RowFactory.create(part.path(row).orElse(null), row, part.hasLabels() ? label : null, pixels);
        }

        @Override
        public void bytes(int position, int label, byte[] values) {
            if (isBytes) {
                pixels = values;
                return;
            }
            float[] numbers = new float[values.length];
            for (int i = 0; i < numbers.length; i++) {
                numbers[i] = values[i] & 0xff;
            }
            floats(position, label, numbers);
        }

        @Override
        public void floats(int position, int label, float[] values) {
            pixels = Seqs.wrapping(values);
        }
    }
}
