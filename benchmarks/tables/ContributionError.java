import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.quorumsgd.predict.TableModel;

/**
 * Compares the contributions of 300 test rows with those against 2,000 training rows, and times them on one thread.
 *
 * <p>{@code java -cp 'quorum.jar:SPARK_HOME/jars/*' ContributionError.java TABLE.csv RUN...}. The table has a column split, and no quoted values.
 */
public final class ContributionError {
    public static void main(String[] args) throws IOException {
        List<String> lines = Files.readAllLines(Path.of(args[0]));
        List<Map<String, String>> test = sample(lines, "test", 300);
        List<TableModel> models = new ArrayList<>();
        for (String run : List.of(args).subList(1, args.length)) {
            TableModel model = TableModel.load(Path.of(run));
            models.add(model);
            double[] converged = values(model.withBackground(sample(lines, "train", 2000)), test);
            double[] own = values(model, test);
            double size = DoubleStream.of(converged).map(Math::abs).average().orElseThrow();
            double error = IntStream.range(0, own.length).mapToDouble(i -> Math.abs(own[i] - converged[i])).average().orElseThrow();
            double flipped = IntStream.range(0, own.length)
                    .filter(i -> Math.abs(converged[i]) > size / 4)
                    .map(i -> own[i] * converged[i] <= 0 ? 1 : 0)
                    .average()
                    .orElseThrow();
            System.out.printf("%s: mean difference over mean magnitude %.3f, wrong sign in %.3f of the sizeable values%n", run, error / size, flipped);
        }
        long[] nanos = new long[models.size()];
        for (int turn = 0; turn < 10 * nanos.length; turn++) {
            long start = System.nanoTime();
            values(models.get(turn % nanos.length), test);
            nanos[turn % nanos.length] += System.nanoTime() - start;
        }
        for (int i = 0; i < nanos.length; i++) {
            System.out.printf("%s: %,.0f rows per second%n", args[1 + i], 10e9 * test.size() / nanos[i]);
        }
    }

    private static double[] values(TableModel model, List<Map<String, String>> rows) {
        return rows.stream().flatMap(row -> model.explain(row).get(0).byColumn().values().stream()).mapToDouble(x -> x).toArray();
    }

    private static List<Map<String, String>> sample(List<String> lines, String split, int count) {
        String[] names = lines.get(0).split(",");
        List<Map<String, String>> rows = new ArrayList<>();
        for (String line : lines.subList(1, lines.size())) {
            String[] cells = line.split(",", -1);
            Map<String, String> row = new HashMap<>();
            IntStream.range(0, names.length).forEach(i -> row.put(names[i], cells[i].strip()));
            if (row.get("split").equals(split)) {
                rows.add(row);
            }
        }
        Collections.shuffle(rows, new Random(0));
        return rows.subList(0, Math.min(count, rows.size()));
    }
}
