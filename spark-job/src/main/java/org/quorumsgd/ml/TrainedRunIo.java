package org.quorumsgd.ml;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.BiFunction;
import org.apache.hadoop.fs.Path;
import org.apache.spark.ml.PredictionModel;
import org.apache.spark.ml.param.Params;
import org.apache.spark.ml.util.DefaultParamsReader;
import org.apache.spark.ml.util.DefaultParamsWriter;
import org.apache.spark.ml.util.MLReader;
import org.apache.spark.ml.util.MLWriter;
import org.quorumsgd.backend.saved.SavedRun;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.store.HadoopDirectory;
import scala.Option;

/** Saves models as Spark ML does, parameters in {@code metadata}, and beside them their run, in {@code run}. */
final class TrainedRunIo {
    private TrainedRunIo() {}

    static MLWriter writer(Params model, TrainedRun run) {
        return new StageWriter((session, path) -> {
            DefaultParamsWriter.saveMetadata(model, path, session.sparkContext(), Option.empty(), Option.empty());
            try {
                run.write(
                        new Path(path, SavedRun.IN_STAGE).toString(),
                        session.sparkContext().hadoopConfiguration());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** Reads a saved model, or the directory of a finished run. */
    static final class Reader<M extends PredictionModel<?, M>> extends MLReader<M> {
        private final Class<M> type;
        private final BiFunction<String, TrainedRun, M> maker;

        Reader(Class<M> type, BiFunction<String, TrainedRun, M> maker) {
            this.type = type;
            this.maker = maker;
        }

        @Override
        public M load(String path) {
            try {
                TrainedRun run = TrainedRun.read(path, sc().hadoopConfiguration());
                boolean classes = !run.model().classes().isEmpty();
                if (classes != (type == QuorumClassificationModel.class)) {
                    throw InvalidInputException.of("Invalid model: " + path + " (expected a " + type.getSimpleName()
                            + "; load this one with "
                            + (classes ? QuorumClassificationModel.class : QuorumRegressionModel.class).getSimpleName()
                            + ")");
                }
                if (HadoopDirectory.of(sc().hadoopConfiguration(), path).has("manifest.json")) {
                    M model = run.namingFeatures(maker.apply(StageUid.random("quorumModel"), run));
                    run.labelName().ifPresent(label -> model.set(model.labelCol(), label));
                    return model;
                }
                DefaultParamsReader.Metadata metadata = DefaultParamsReader.loadMetadata(path, sc(), type.getName());
                M model = maker.apply(metadata.uid(), run);
                metadata.getAndSetParams(model, Option.empty());
                return model;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
