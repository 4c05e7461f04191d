package org.quorumsgd.backend.saved;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import ai.onnxruntime.OnnxTensor;
import ai.onnxruntime.OrtEnvironment;
import ai.onnxruntime.OrtException;
import ai.onnxruntime.OrtSession;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.backend.onnx.OnnxModel;
import org.quorumsgd.cli.InProcess;
import org.quorumsgd.cli.RunFiles;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.RecordLayout;
import org.quorumsgd.model.task.Regression;
import org.quorumsgd.predict.Members;

/** An ensemble of the table preset, which is only a description, from training to its files and back. */
@Tag("slow")
public final class SavedEnsembleTest {
    private static final List<Map<String, Object>> ROWS = List.of(
            Map.of("city", "Oslo", "shop", "s7", "amount", 12.5, "day", 19_400),
            Map.of("city", "Riga", "shop", "s299", "amount", 90, "day", 19_555),
            Map.of("city", "Bern", "shop", "s310", "day", 19_723),
            Map.of("city", "Graz", "amount", Double.POSITIVE_INFINITY));

    @TempDir
    private static Path directory;

    @BeforeAll
    static void trainTheEarlierModel() throws IOException {
        train("first", List.of("Graz", "Oslo", "Riga"), 0, 1, "");
    }

    private static void train(String id, List<String> cities, int shift, int shopStep, String settings)
            throws IOException {
        List<String> lines = new ArrayList<>(List.of("city,shop,amount,day,price"));
        for (int i = 0; i < 3000; i++) {
            int amount = i * 37 % 101 + shift;
            lines.add("%s,s%d,%s,%s,%d"
                    .formatted(
                            cities.get(i % cities.size()),
                            i / 10 / shopStep * shopStep + shift,
                            i % 13 == 0 ? "" : amount,
                            LocalDate.ofEpochDay(19_358 + i % 365),
                            amount + 40 * (i % 3)));
        }
        Path data = Files.write(directory.resolve(id + ".csv"), lines);
        Path file = Files.writeString(directory.resolve(id + ".conf"), """
                agents = 2, groups = 2, start = own, rounds = 10, theory.lanczos-steps = 0
                model { preset = table, backend = java, hidden = [8, 8], loss = squared }
                data { format = table, label-column = price, path = "%s" }
                %s
                """.formatted(data, settings));
        InProcess command = InProcess.run("train", file.toString(), "--out", directory.toString(), "--run-id", id);
        assertThat(command.exitCode()).as("%s", command).isZero();
    }

    private static SavedRun open(Path run) throws IOException {
        return SavedRun.open(run.toString(), new org.apache.hadoop.conf.Configuration(), List.of());
    }

    private static float[][] records(SavedRun run) {
        List<Column> columns = Objects.requireNonNull(run.preparation()).columns();
        float[][] records = new float[ROWS.size()][columns.size()];
        for (int row = 0; row < records.length; row++) {
            for (int i = 0; i < columns.size(); i++) {
                Object value = ROWS.get(row).getOrDefault(columns.get(i).name(), Float.NaN);
                records[row][i] = value instanceof Number number
                        ? number.floatValue()
                        : columns.get(i).categories().indexOf(value);
            }
        }
        return records;
    }

    private static double[] predictions(SavedRun run) throws IOException {
        TrainedModel model = run.model();
        RecordLayout layout = Objects.requireNonNull(run.preparation()).layout();
        return Stream.of(records(run))
                .map(given -> layout.record(IntStream.range(0, given.length)
                        .mapToDouble(j -> given[j])
                        .toArray()))
                .mapToDouble(record -> ((Regression) model.task()).predict(model.outputs(record))[0])
                .toArray();
    }

    @Test
    void theCardAndSafetensorsPredictWhatOnnxRuntimePredicts() throws IOException, OrtException {
        SavedRun run = open(directory.resolve("first"));
        assertThat(run.card().members()).isEqualTo(2);
        assertThat(run.card().file()).isEqualTo("quorum.safetensors");
        assertThat(directory.resolve("first/model.zip")).doesNotExist();
        assertThat(run.model().model().parameters().hostValues())
                .isEqualTo(new RunFiles(directory.resolve("first")).quorum());

        OrtEnvironment environment = OrtEnvironment.getEnvironment();
        try (OrtSession session = environment.createSession(
                        directory.resolve("first/model.onnx").toString());
                OnnxTensor input = OnnxTensor.createTensor(environment, records(run));
                OrtSession.Result result = session.run(Map.of("input", input))) {
            double[] exported = Stream.of((float[][]) result.get(0).getValue())
                    .mapToDouble(row -> row[0])
                    .toArray();
            assertThat(exported).doesNotHaveDuplicates().containsExactly(predictions(run), within(1e-3));
        }
    }

    /** There are too few shops for an id, whose statistics would follow the new labels at once.  */
    @Test
    void aWarmStartWithOtherCategoriesBeginsWithTheSamePredictions() throws IOException {
        train("earlier", List.of("Graz", "Oslo", "Riga"), 0, 7, "");
        train(
                "second",
                List.of("Graz", "Oslo", "Riga", "Graz", "Oslo", "Bern"),
                0,
                7,
                // A selection by mae keeps the level.
                "learning-rate.initial = 1e-30, selection.metric = mae, start.from = \"" + directory.resolve("earlier")
                        + "\"");

        SavedRun second = open(directory.resolve("second"));
        SavedRun first = open(directory.resolve("earlier"));
        assertThat(second.model().network().dimension())
                .isGreaterThan(first.model().network().dimension());
        assertThat(predictions(second)).containsExactly(predictions(first), within(1e-3));
    }

    @Test
    void loadingAndExportingNeedNeitherDeeplearning4jNorNativeLibraries() throws Exception {
        List<URL> path = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            path.add(new File(entry).toURI().toURL());
        }
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        // The loader stays open, because Hadoop registers a shutdown hook through it.
        URLClassLoader without = new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()) {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                if (name.matches("(onnx|org\\.(deeplearning4j|bytedeco|nd4j))\\..*")) {
                    throw new ClassNotFoundException(name);
                }
                return super.findClass(name);
            }
        };
        try {
            Thread.currentThread().setContextClassLoader(without);
            Object onnx = without.loadClass(getClass().getName())
                    .getMethod("exportAgain", Path.class)
                    .invoke(null, directory.resolve("first"));
            assertThat((byte[]) onnx).isEqualTo(Files.readAllBytes(directory.resolve("first/model.onnx")));
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    /** Loads a run's model, predicts with it, and returns it as ONNX. */
    public static byte[] exportAgain(Path directory) throws IOException {
        SavedRun run = open(directory);
        assertThat(predictions(run)).doesNotHaveDuplicates();
        TrainedModel model = run.model();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        OnnxModel.write(
                out,
                Members.of(
                        run.description().orElseThrow(),
                        model.model().parameters(),
                        model.model().statistics()),
                model.input(),
                model.loss());
        return out.toByteArray();
    }
}
