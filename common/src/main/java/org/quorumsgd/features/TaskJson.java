package org.quorumsgd.features;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import org.quorumsgd.config.TrainingLoss;
import org.quorumsgd.task.Classification;
import org.quorumsgd.task.Label;
import org.quorumsgd.task.Losses;
import org.quorumsgd.task.Regression;
import org.quorumsgd.task.Task;

/** The fields of {@code preparation.json} that describe the task. The first label stands at the top level, as it has since version 1. */
final class TaskJson {
    private TaskJson() {}

    static void write(Task task, ObjectNode root) {
        write(task.labels().get(0), root);
        root.putPOJO("classes", task.classes());
        root.put("weightColumn", task.weightColumn());
        if (task instanceof Classification classification) {
            root.putPOJO("classWeights", classification.classWeights());
            root.put("threshold", classification.threshold());
            root.put("positiveClass", classification.positiveClass());
        } else if (task instanceof Regression regression) {
            root.putPOJO("lossParameters", regression.ofLabel().parameters());
            root.putPOJO("quantileShifts", regression.shifts());
            root.put("subtractsOffset", regression.subtractsOffset());
            root.putArray("furtherLabels");
            task.labels().stream()
                    .skip(1)
                    .forEach(label ->
                            write(label, root.withArray("furtherLabels").addObject()));
        }
    }

    private static void write(Label label, ObjectNode node) {
        node.put("label", label.name()).put("targetMean", label.mean()).put("targetDeviation", label.scale());
        if (label.nonNegative()) {
            node.put("nonNegative", true);
        }
    }

    static Task read(TrainingLoss loss, JsonNode root) {
        Label first = label(root);
        String weight = root.path("weightColumn").asText("");
        if (loss.isOfClasses()) {
            return new Classification(
                    first.name(),
                    PreprocessingJson.texts(root.path("classes")),
                    weight,
                    numbers(root.path("classWeights")),
                    root.hasNonNull("threshold")
                            ? (Double) root.get("threshold").asDouble()
                            : null,
                    root.path("positiveClass").textValue());
        }
        boolean inFloats = root.required("format").asInt() < 3;
        List<Label> labels = new ArrayList<>();
        labels.add(inFloats ? new Label(first.name(), (float) first.mean(), (float) first.scale()) : first);
        root.path("furtherLabels").forEach(node -> labels.add(label(node)));
        return new Regression(
                Losses.of(loss, numbers(root.path("lossParameters"))),
                labels,
                weight,
                numbers(root.path("quantileShifts")),
                root.path("subtractsOffset").asBoolean());
    }

    private static Label label(JsonNode node) {
        return new Label(
                node.required("label").asText(),
                node.required("targetMean").asDouble(),
                node.required("targetDeviation").asDouble(),
                node.path("nonNegative").asBoolean());
    }

    private static List<Double> numbers(JsonNode array) {
        List<Double> numbers = new ArrayList<>();
        array.forEach(number -> numbers.add(number.asDouble()));
        return numbers;
    }
}
