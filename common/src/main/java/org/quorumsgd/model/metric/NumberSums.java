package org.quorumsgd.model.metric;

import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.quorumsgd.agent.MetricSums;

/** The sums behind the metrics of a regression model, label by label. */
public record NumberSums(List<LabelSums> labels) implements MetricSums {
    /** Makes empty sums. */
    public NumberSums(int labels) {
        this(Stream.generate(LabelSums::new).limit(labels).toList());
    }

    @Override
    public NumberSums empty() {
        return new NumberSums(labels.size());
    }

    @Override
    public void add(MetricSums other) {
        for (int label = 0; label < labels.size(); label++) {
            labels.get(label).add(((NumberSums) other).labels.get(label));
        }
    }

    /** Returns the mean of a figure over the labels. */
    public double mean(ToDoubleFunction<LabelSums> figure) {
        return labels.stream().mapToDouble(figure).sum() / labels.size();
    }

    @Override
    public double errorRate() {
        return mean(LabelSums::unexplained);
    }
}
