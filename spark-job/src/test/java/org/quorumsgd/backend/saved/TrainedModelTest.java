package org.quorumsgd.backend.saved;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.spark.SparkConf;
import org.apache.spark.serializer.KryoSerializer;
import org.apache.spark.serializer.SerializerInstance;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.engine.QuorumKryoRegistrator;
import scala.reflect.ClassTag$;

@Tag("slow")
final class TrainedModelTest {
    /** Executors get models by broadcast, which in local mode nobody reads. */
    @ParameterizedTest
    @ValueSource(strings = {"cli/run-0.1", "ml/model-0.1/run"})
    void aModelPredictsTheSameAfterItTravelledByKryo(String run) throws IOException {
        TrainedModel model = SavedRun.open("src/test/resources/org/quorumsgd/" + run, new Configuration(), List.of())
                .model();
        SparkConf conf = new SparkConf().set("spark.kryo.registrator", QuorumKryoRegistrator.class.getName());
        SerializerInstance kryo = new KryoSerializer(conf).newInstance();
        TrainedModel arrived = kryo.deserialize(
                kryo.serialize(model, ClassTag$.MODULE$.apply(TrainedModel.class)),
                ClassTag$.MODULE$.apply(TrainedModel.class));
        float[] row = new float[model.width()];
        row[0] = 1;
        assertThat(arrived.outputs(row)).isEqualTo(model.outputs(row));
    }
}
