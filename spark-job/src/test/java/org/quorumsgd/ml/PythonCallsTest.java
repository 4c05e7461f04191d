package org.quorumsgd.ml;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.apache.spark.ml.linalg.VectorUDT;
import org.apache.spark.ml.linalg.Vectors;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.junit.jupiter.api.Test;
import py4j.Gateway;
import py4j.ReturnObject;

/** The calls that pyspark's wrappers of Java stages make, through the gateway that it makes them through. */
final class PythonCallsTest {
    private final Gateway gateway = new Gateway(null);

    @Test
    void aClassifierIsSetFittedAndApplied() throws IOException {
        gateway.startup();
        try (SparkSession spark = SparkSession.builder()
                .master("local[2]")
                .config("spark.ui.enabled", false)
                .config("spark.driver.bindAddress", "127.0.0.1")
                .getOrCreate()) {
            List<Row> points = List.of(row(0, 0), row(0, 1), row(1, 5), row(1, 6), row(0, 0.5), row(1, 5.5));
            Dataset<Row> rows = spark.createDataFrame(
                    points, new StructType().add("label", DataTypes.DoubleType).add("features", new VectorUDT()));
            String classifier = gateway.invoke("org.quorumsgd.ml.QuorumClassifier", List.of("named"))
                    .getName();
            assertThat(call(classifier, "uid").getPrimitiveObject()).isEqualTo("named");
            set(classifier, "agents", 1);
            set(classifier, "batch-size", 2);
            set(classifier, "epochs", 20.0);
            set(classifier, "data.validation-fraction", 0.0);
            set(classifier, "model.hidden", List.of(4));
            set(classifier, "seed", 3);

            String model = call(classifier, "fit", rows).getName();
            Dataset<?> predicted = (Dataset<?>)
                    gateway.getObject(call(model, "transform", rows).getName());
            assertThat(predicted.columns()).contains("prediction", "probability");
            assertThat(predicted.count()).isEqualTo(points.size());
            assertThat((String) call(model, "summaryJson").getPrimitiveObject()).contains("quorum_sha256");
        } finally {
            gateway.shutdown();
        }
    }

    private static Row row(double label, double x) {
        return RowFactory.create(label, Vectors.dense(x, -x));
    }

    private void set(String stage, String name, Object value) {
        Object param = gateway.getObject(call(stage, "getParam", name).getName());
        String id = gateway.putNewObject(param);
        call(stage, "set", gateway.getObject(call(id, "w", value).getName()));
    }

    private ReturnObject call(String target, String method, Object... arguments) {
        ReturnObject returned = gateway.invoke(method, target, Arrays.asList(arguments));
        assertThat(returned.isError()).as("%s", method).isFalse();
        return returned;
    }
}
