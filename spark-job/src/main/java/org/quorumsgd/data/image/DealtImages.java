package org.quorumsgd.data.image;

import java.util.List;
import org.apache.commons.rng.UniformRandomProvider;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.features.InputBatch;
import org.quorumsgd.model.learning.AgentExamples;
import org.quorumsgd.model.learning.DealtExamples;
import org.quorumsgd.model.learning.Examples;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.model.task.Task;
import org.quorumsgd.random.RandomStreams;

/**
 * The agents' images as networks take them.
 *
 * @param augmentation of the training minibatches alone
 */
public record DealtImages(AgentImages images, Normalisation normalisation, Augmentation augmentation)
        implements DealtExamples {
    @Override
    public List<Input> inputs() {
        return List.of(shape().input());
    }

    @Override
    public void augment(int agent, InputBatch inputs, UniformRandomProvider random) {
        float[] dense = inputs.dense();
        augmentation.ofAgent(agent).apply(dense, shape(), random);
    }

    @Override
    public Task task(NetworkLoss loss) {
        return Task.of(loss, images.dataSet().train().labels().all());
    }

    public ImageShape shape() {
        return images.dataSet().shape();
    }

    @Override
    public RandomStreams streams() {
        return images.streams();
    }

    @Override
    public AgentExamples read(int agent, int probeSize) {
        AgentSamples samples = images.read(agent);
        return new AgentExamples(
                normalised(samples.training()),
                normalised(samples.trainingShare()),
                normalised(images.probe(agent, samples.training(), probeSize)),
                normalised(samples.validation()),
                normalised(samples.test()),
                samples.sampler());
    }

    private Examples normalised(ImageSamples samples) {
        return new NormalisedImages(samples, normalisation);
    }

    private record NormalisedImages(ImageSamples samples, Normalisation normalisation) implements Examples {
        @Override
        public int size() {
            return samples.size();
        }

        @Override
        public void write(int[] positions, InputBatch batch, float[] targets) {
            for (int b = 0; b < positions.length; b++) {
                samples.copyNormalised(
                        positions[b],
                        normalisation,
                        batch.dense(),
                        b * samples.shape().pixels());
                targets[b] = samples.label(positions[b]);
            }
        }

        @Override
        public float target(int position) {
            return samples.label(position);
        }

        @Override
        public Examples select(int[] positions) {
            return new NormalisedImages(samples.select(positions), normalisation);
        }
    }
}
