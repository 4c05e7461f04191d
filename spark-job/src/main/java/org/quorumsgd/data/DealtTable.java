package org.quorumsgd.data;

import java.util.List;
import java.util.stream.IntStream;
import org.apache.commons.rng.sampling.PermutationSampler;
import org.apache.hadoop.fs.Path;
import org.quorumsgd.config.Assignment;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.data.image.AgentImages;
import org.quorumsgd.data.io.HadoopFiles;
import org.quorumsgd.features.Input;
import org.quorumsgd.random.Purpose;
import org.quorumsgd.random.RandomStreams;

/**
 * A table's rows in files, some for each agent.
 *
 * @param directory of the files, on a file system that all machines see
 * @param weighted whether rows count differently in training
 * @param meanWeight of the training rows
 * @param parts each agent's files
 * @param batchSizes rows in a minibatch of each agent
 */
public record DealtTable(
        HadoopFiles files,
        String directory,
        TablePreparation preparation,
        boolean weighted,
        float meanWeight,
        List<Part> parts,
        Assignment assignment,
        List<Integer> batchSizes,
        RandomStreams streams)
        implements DealtExamples {
    /** Names of an agent's files. */
    public record Part(String training, String validation, String test) implements java.io.Serializable {}

    public DealtTable {
        parts = List.copyOf(parts);
        batchSizes = List.copyOf(batchSizes);
    }

    /** The same rows for another run. */
    public DealtTable with(Configuration run) {
        return new DealtTable(
                files,
                directory,
                preparation,
                weighted,
                meanWeight,
                parts,
                run.value(Keys.DATA_ASSIGNMENT),
                AgentImages.batchSizes(run),
                new RandomStreams(run.value(Keys.SEED)));
    }

    @Override
    public List<Input> inputs() {
        return List.of(new Input.Floats(Input.DENSE, List.of(preparation.features())));
    }

    @Override
    public AgentExamples read(int agent, int probeSize) {
        RecordFile own = file(parts.get(agent).training());
        boolean all = assignment == Assignment.REPLICATE;
        Examples training = rows(
                all
                        ? IntStream.range(0, parts.size())
                                .mapToObj(other -> other == agent
                                        ? own
                                        : file(parts.get(other).training()))
                                .toList()
                        : List.of(own));
        int part = (int) Math.min(training.size(), ((long) probeSize + parts.size() - 1) / parts.size());
        return new AgentExamples(
                training,
                rows(List.of(own)),
                training.select(new PermutationSampler(streams.stream(Purpose.PROBE, agent, 0), training.size(), part)
                        .sample()),
                rows(List.of(file(parts.get(agent).validation()))),
                rows(List.of(file(parts.get(agent).test()))),
                new BatchSampler(
                        training.size(),
                        batchSizes.get(agent),
                        epoch -> streams.stream(Purpose.SAMPLING, agent, epoch)));
    }

    private Examples rows(List<RecordFile> held) {
        return new TableRows(preparation, meanWeight, held, null);
    }

    private RecordFile file(String name) {
        return RecordFile.copyOf(files.file(new Path(directory, name)), TableRows.HEADER + preparation.numbers());
    }
}
