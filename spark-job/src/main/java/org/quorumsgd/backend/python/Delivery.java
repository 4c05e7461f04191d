package org.quorumsgd.backend.python;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.Split;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Notice;
import org.quorumsgd.platform.io.HadoopFile;
import org.quorumsgd.platform.io.HadoopFiles;
import org.quorumsgd.platform.resources.GrantedCompute;
import org.quorumsgd.store.RunDirectory;
import org.quorumsgd.vector.HeapVector;

/**
 * The last step of a run. Fresh workers load the saved model and must find the validation loss that the agents have reported. One of them
 * also computes the user's own metrics.
 *
 * @param step the local steps that have led to the model
 * @param isDeterministic false if the trial or an agent has met an operator without a deterministic form
 */
public record Delivery(PythonProblem problem, long step, boolean isDeterministic) implements Serializable {
    private static final String METRICS = "metrics.json";
    private static final int ROWS_PER_TASK = 10_000;

    /** Processors round differently, in half precision by about this fraction. */
    private static final double TOLERANCE = 1e-3;

    /** The share of rows whose best two scores may be so close that this rounding decides between them. */
    private static final double TIES = 0.01;

    /** @param buffers as they were evaluated, if they were settled; only the first task returns them and the metrics */
    @SuppressWarnings("ArrayRecordComponent") // nobody compares them
    private record Found(EvaluationSums validation, float[] buffers, Map<String, Double> metrics)
            implements Serializable {}

    /**
     * Returns lines for the user.
     *
     * @throws InvalidInputException if the saved model is not the one that was evaluated, unless it need not be reproducible
     */
    public List<Notice> complete(JavaSparkContext context, RunDirectory directory, EvaluationSums reported)
            throws IOException {
        boolean compares = reported.count() > 0;
        if (!compares && !problem.settles() && !problem.trial().findings().hasMetrics()) {
            return List.of();
        }
        Layout layout = problem.trial().model().layout();
        HadoopFile weights =
                HadoopFiles.of(context.hadoopConfiguration()).file(new Path(directory.path(), PythonModel.WEIGHTS));
        int tasks = mayCrowdAGpu(context)
                ? 1
                : (int) Math.min(problem.rows().agents(), 1 + reported.count() / ROWS_PER_TASK);
        context.setJobDescription("quorum · checking the saved Python model");
        List<Found> found = Tasks.run(
                context,
                problem.interpreter(),
                problem.configuration(),
                tasks,
                "held-out rows",
                (worker, task) -> here(worker, weights, task, tasks));
        Found first = found.get(0);
        if (problem.settles()) {
            Model settled;
            try (InputStream in = directory.files().open(PythonModel.WEIGHTS)) {
                settled =
                        new Model(layout.read(PythonModel.WEIGHTS, in).parameters(), HeapVector.owning(first.buffers));
            }
            directory.writeModel(
                    Map.of(PythonModel.WEIGHTS, out -> layout.write(out, settled)),
                    directory.files().checksums());
        }
        List<Notice> lines = new ArrayList<>();
        if (!first.metrics.isEmpty()) {
            directory.write(METRICS, out -> out.write(Messages.JSON.writeValueAsBytes(first.metrics)));
            first.metrics.forEach(
                    (name, value) -> lines.add(Notice.note(String.format(Locale.ROOT, "  %-18s %.4f", name, value))));
        }
        EvaluationSums fresh = found.stream().map(Found::validation).reduce(EvaluationSums.ZERO, EvaluationSums::plus);
        if (compares && differs(fresh.meanLoss(), reported.meanLoss())) {
            lines.add(mismatch("loss", fresh.meanLoss(), reported.meanLoss()));
        } else if (compares
                && fresh.errors() >= 0
                && Math.abs(fresh.errors() - reported.errors()) > 1 + TIES * reported.count()) {
            lines.add(mismatch(
                    "error", (double) fresh.errors() / fresh.count(), (double) reported.errors() / reported.count()));
        }
        return lines;
    }

    private boolean mayCrowdAGpu(JavaSparkContext context) {
        DeviceMemory memory = problem.trial().findings().deviceMemory();
        GrantedCompute compute = GrantedCompute.of(context.getConf());
        return memory != null
                && compute.gpusAnAgent() < 1
                && memory.workers(0) < compute.slots(GrantedCompute.tasksAtATime(context.getConf()));
    }

    private static boolean differs(double one, double other) {
        return Double.compare(one, other) != 0
                && !(Math.abs(one - other) <= TOLERANCE * Math.max(Math.abs(other), TOLERANCE));
    }

    private Notice mismatch(String measure, double fresh, double reported) {
        String found = String.format(
                Locale.ROOT,
                "its validation %s is %.6g in a fresh worker, but was %.6g in training",
                measure,
                fresh,
                reported);
        if (problem.configuration().value(Keys.PYTHON_REPRODUCIBLE) && isDeterministic) {
            throw InvalidInputException.of(
                    "Invalid saved model: " + found + problem.trial().findings().suspects()
                            + " (expected whatever training changes to be in a parameter or a registered buffer;"
                            + " python.reproducible = false delivers it anyway)");
        }
        return Notice.warning("The saved model is not the one that was evaluated: " + found);
    }

    /** Returns the buffers if they have been settled. */
    private float[] restore(HeldOutRows rows, HadoopFile weights) {
        try (InputStream in = weights.open()) {
            return problem.trial().model().layout().read(PythonModel.WEIGHTS, in, saved -> {
                float[] stored = saved.statistics().hostValues();
                float[] buffers = problem.settles() ? rows.settled(saved.parameters(), stored) : stored;
                rows.worker().send("restore", saved.parameters(), buffers);
                return problem.settles() ? buffers : new float[0];
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The executor reads the file while the worker builds the model. */
    private Found here(Worker worker, HadoopFile weights, int task, int tasks) {
        HeldOutRows rows = new HeldOutRows(problem, worker);
        worker.send("require_versions", problem.trial().model().versions());
        problem.trial().findings().allowIn(worker);
        problem.trial().model().buildTrained(worker);
        worker.send("plan", problem.scheduler().steps(), problem.scheduler().epochSteps());
        worker.send("at_step", step);
        worker.flush();
        float[] buffers = restore(rows, weights);
        EvaluationSums sums = EvaluationSums.ZERO;
        for (int agent = task; agent < problem.rows().agents(); agent += tasks) {
            String name = Split.VALIDATION.label() + agent;
            worker.map(name, List.of(problem.rows().heldOut(agent, Split.VALIDATION)));
            sums = sums.plus(rows.evaluate(name, agent));
        }
        Map<String, Double> metrics = new LinkedHashMap<>();
        if (task == 0 && problem.trial().findings().hasMetrics()) {
            for (Split split : Split.values()) {
                rows.mapAll(split.label(), split);
                JsonNode values = rows.ask(JsonNode.class, "metrics", split.label(), 0);
                values.fieldNames()
                        .forEachRemaining(name -> metrics.put(
                                split.label() + "_" + name, values.get(name).asDouble()));
            }
        }
        return new Found(sums, task == 0 ? buffers : new float[0], metrics);
    }
}
