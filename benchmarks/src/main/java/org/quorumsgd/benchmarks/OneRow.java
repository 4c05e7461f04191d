package org.quorumsgd.benchmarks;

import java.io.IOException;
import java.nio.FloatBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import ml.dmlc.xgboost4j.java.Booster;
import ml.dmlc.xgboost4j.java.DMatrix;
import ml.dmlc.xgboost4j.java.XGBoost;
import ml.dmlc.xgboost4j.java.XGBoostError;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.quorumsgd.predict.Contributions;
import org.quorumsgd.predict.Prediction;
import org.quorumsgd.predict.TableModel;

/**
 * One raw row through {@link TableModel} and through XGBoost4J, with 100 trees of its default depth. Both start from the same map.
 *
 * <pre>bin/jmh OneRow -p table=adult.csv -p label=income -p run=runs/ID</pre>
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@SuppressWarnings("NullAway.Init") // JMH sets the fields
public class OneRow {
    /** A CSV file without quotes. */
    @Param("adult.csv")
    public String table;

    /** It has two classes. */
    @Param("income")
    public String label;

    @Param("runs/adult")
    public String run;

    private final List<Map<String, Object>> rows = new ArrayList<>();
    private final Map<Object, Integer> codes = new HashMap<>();
    private TableModel model;
    private List<String> columns;
    private Booster trees;
    private int next;

    @Setup
    public void load() throws IOException, XGBoostError {
        model = TableModel.load(Path.of(run));
        columns = model.columns();
        List<String[]> lines = Files.readAllLines(Path.of(table)).stream()
                .map(line -> line.split(", ?", -1))
                .toList();
        FloatBuffer features = FloatBuffer.allocate((lines.size() - 1) * columns.size());
        FloatBuffer labels = FloatBuffer.allocate(lines.size() - 1);
        for (String[] line : lines.subList(1, lines.size())) {
            Map<String, Object> row = new HashMap<>();
            for (int i = 0; i < line.length; i++) {
                row.put(lines.get(0)[i], line[i].matches("-?[\\d.]+") ? Double.valueOf(line[i]) : line[i]);
            }
            rows.add(row);
            features.put(encoded(row));
            labels.put(Objects.equals(row.get(label), rows.get(0).get(label)) ? 0 : 1);
        }
        DMatrix all = new DMatrix(features.array(), rows.size(), columns.size(), Float.NaN);
        all.setLabel(labels.array());
        trees = XGBoost.train(
                all, new HashMap<>(Map.of("objective", "binary:logistic", "nthread", 1)), 100, Map.of(), null, null);
    }

    private float[] encoded(Map<String, Object> row) {
        float[] values = new float[columns.size()];
        for (int i = 0; i < values.length; i++) {
            Object value = row.get(columns.get(i));
            values[i] = value instanceof Double number
                    ? number.floatValue()
                    : codes.computeIfAbsent(value, unseen -> codes.size());
        }
        return values;
    }

    private Map<String, Object> row() {
        next = (next + 1) % rows.size();
        return rows.get(next);
    }

    @Benchmark
    public Prediction quorum() {
        return model.predict(row());
    }

    @Benchmark
    public List<Contributions> contributions() {
        return model.explain(row());
    }

    @Benchmark
    public float[][] xgboostInPlace() throws XGBoostError {
        return trees.inplace_predict(encoded(row()), 1, columns.size(), Float.NaN);
    }

    @Benchmark
    public float[][] xgboost() throws XGBoostError {
        DMatrix one = new DMatrix(encoded(row()), 1, columns.size(), Float.NaN);
        try {
            return trees.predict(one);
        } finally {
            one.dispose();
        }
    }
}
