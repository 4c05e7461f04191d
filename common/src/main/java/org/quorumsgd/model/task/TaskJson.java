package org.quorumsgd.model.task;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import org.quorumsgd.config.TrainingLoss;

/** The fields of {@code preparation.json} that describe the task. The first label stands at the top level. */
public final class TaskJson {
    private TaskJson() {}

    public static void write(Task task, ObjectNode root) {
        write(task.labels().get(0), root);
        root.putPOJO("classes", task.classes());
        root.put("weightColumn", task.weightColumn());
        task.write(root);
    }

    static void write(Label label, ObjectNode node) {
        node.put("label", label.name()).put("targetMean", label.mean()).put("targetDeviation", label.scale());
        if (label.nonNegative()) {
            node.put("nonNegative", true);
        }
    }

    public static Task read(TrainingLoss loss, JsonNode root) {
        Label first = label(root);
        String weight = root.path("weightColumn").asText("");
        if (loss.isOfClasses()) {
            List<String> classes = new ArrayList<>();
            root.path("classes").forEach(name -> classes.add(name.asText()));
            return new Classification(
                    first.name(),
                    classes,
                    weight,
                    numbers(root.path("classWeights")),
                    root.hasNonNull("threshold")
                            ? (Double) root.get("threshold").asDouble()
                            : null,
                    root.path("positiveClass").textValue());
        }

        List<Label> labels = new ArrayList<>();
        labels.add(first);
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
