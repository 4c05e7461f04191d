package org.quorumsgd.data.table.partition;

import java.io.Serializable;
import org.quorumsgd.data.table.fit.RecordHeader;
import org.quorumsgd.data.table.scan.Moments;
import org.quorumsgd.model.features.ExactOffset;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.features.Transform;
import org.quorumsgd.model.task.Label;
import org.quorumsgd.model.task.Link;
import org.quorumsgd.model.task.Task;

/**
 * The weighted moments of the training rows' labels and offsets, from which their scaling follows. It is chosen so that a network whose
 * output is 0 predicts the best constant: the mean, or with an exposure the mean rate.
 */
final class LabelScaling implements Serializable {
    private static final long serialVersionUID = 1L;

    private final RecordHeader header;
    private final Link link;
    private final boolean hasOffset;
    private final boolean isExposure;

    /** Where the offset stands in a row, if there is one: it is the last number of the record's first part. */
    private final int offsetPlace;

    /** Of each label; then of the offset, as an exposure under the logarithmic link; then of the first label less the offset. */
    private final Moments moments;

    private final boolean subtractsOffset;

    /** Of each label, less the offset. */
    private final LabelSample sample;

    /** Of each label, whether a row has a negative value. */
    private final boolean[] hasNegative;

    /** Makes the sum to which those of the pieces are added. */
    LabelScaling(RecordHeader header, Preprocessing preprocessing) {
        this(header, preprocessing, 0);
    }

    /** @param sampled how many rows are kept to find outliers; with 0, outliers count like other labels */
    LabelScaling(RecordHeader header, Preprocessing preprocessing, int sampled) {
        this.sample = new LabelSample(sampled);
        this.subtractsOffset = ExactOffset.of(preprocessing).isPresent();
        this.header = header;
        this.link = preprocessing.task().loss().link();
        this.hasOffset = preprocessing.offset().isPresent();
        this.isExposure =
                preprocessing.offset().filter(Transform.Offset::logarithm).isPresent();
        this.offsetPlace = header.length() + preprocessing.numbers() - 1;
        this.moments = new Moments(header.labels() + 2);
        this.hasNegative = new boolean[header.labels()];
    }

    /** Takes in a training row.  */
    void add(float[] row) {
        double weight = row[RecordHeader.WEIGHT];
        double[] sampled = new double[header.labels() + 1];
        sampled[header.labels()] = weight;
        for (int label = 0; label < header.labels(); label++) {
            sampled[label] = header.label(row, label);
            moments.add(label, sampled[label], weight);
            hasNegative[label] |= sampled[label] < 0;
        }
        if (hasOffset) {
            double offset = subtractsOffset ? ExactOffset.value(row, offsetPlace) : row[offsetPlace];
            sampled[0] -= offset;
            moments.add(header.labels(), link == Link.LOG && !isExposure ? StrictMath.exp(offset) : offset, weight);
            moments.add(header.labels() + 1, sampled[0], weight);
        }
        sample.add(sampled);
    }

    void add(LabelScaling other) {
        moments.add(other.moments);
        sample.add(other.sample);
        for (int label = 0; label < hasNegative.length; label++) {
            hasNegative[label] |= other.hasNegative[label];
        }
    }

    /** Returns the preprocessing with its labels and its offset scaled. That of a classifier stays as it is. */
    Preprocessing scaled(Preprocessing preprocessing) {
        Task task = preprocessing
                .task()
                .rescaled(label -> label(preprocessing.task().labels().get(label), label));
        if (preprocessing.offset().isEmpty()) {
            return preprocessing.with(task);
        }
        double mean = moments.exactMean(header.labels());
        return preprocessing
                .with(task)
                .withOffset(
                        switch (link) {
                            case IDENTITY ->
                                new Transform.Offset(false, (float) mean, (float)
                                        task.labels().get(0).scale());
                            case LOG -> new Transform.Offset(isExposure, (float) StrictMath.log(mean), 1);
                            case LOGIT, SOFTMAX -> new Transform.Offset(false, 0, 1);
                        });
    }

    /** A label keeps its floor if the link needs one and no row contradicts it. */
    private Label label(Label unscaled, int label) {
        String name = unscaled.name();
        double mean = moments.exactMean(label);
        return switch (link) {
            case IDENTITY -> {
                Label standard = standardized(name, label, mean);
                yield hasNegative[label] ? standard : unscaled.scaledLike(standard);
            }
            case LOG -> new Label(name, 0, Math.max((float) mean, Float.MIN_NORMAL));
            case LOGIT, SOFTMAX -> new Label(name, 0, 1);
        };
    }

    /** The moments of all rows are more exact than the sample's, so they stay unless outliers have doubled the deviation. */
    private Label standardized(String name, int label, double mean) {
        int learnt = hasOffset ? header.labels() + 1 : label;
        double center = subtractsOffset ? moments.mean(header.labels()) : 0;
        return sample.withoutOutliers(label)
                .filter(bulk -> 2 * bulk.deviation(0) < moments.deviation(learnt))
                .map(bulk -> new Label(name, center + bulk.exactMean(0), bulk.deviation(0)))
                .orElseGet(() -> new Label(
                        name, subtractsOffset ? center + moments.exactMean(learnt) : mean, moments.deviation(learnt)));
    }
}
