package org.quorumsgd.data.table.partition;

import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.commons.rng.UniformRandomProvider;
import org.apache.hadoop.fs.Path;
import org.quorumsgd.config.Assignment;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Shuffle;
import org.quorumsgd.data.image.AgentImages;
import org.quorumsgd.data.table.fit.RecordHeader;
import org.quorumsgd.model.features.ElementDropout;
import org.quorumsgd.model.features.ExactOffset;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.features.InputBatch;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.learning.AgentExamples;
import org.quorumsgd.model.learning.BatchSampler;
import org.quorumsgd.model.learning.DealtExamples;
import org.quorumsgd.model.learning.DistinctRows;
import org.quorumsgd.model.learning.Examples;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.model.task.Task;
import org.quorumsgd.platform.io.HadoopFiles;
import org.quorumsgd.random.Purpose;
import org.quorumsgd.random.RandomStreams;

/**
 * A table's rows in files, some for each agent.
 *
 * @param directory of the files, on a file system that all machines see
 * @param weighted whether rows count differently in training
 * @param meanWeight of the training rows
 * @param parts each agent's files
 * @param shared how many consecutive parts an agent draws its minibatches from, so that the agents of a group have all rows among them
 * @param batchSizes rows in a minibatch of each agent
 */
public record DealtTable(
        HadoopFiles files,
        String directory,
        Preprocessing preprocessing,
        RecordHeader header,
        boolean weighted,
        float meanWeight,
        List<Part> parts,
        int shared,
        List<Integer> batchSizes,
        Shuffle shuffle,
        RandomStreams streams,
        List<ElementDropout> dropouts,
        int groups)
        implements DealtExamples {
    /** The names of the files that one task has written. */
    public record Piece(
            String training, String validation, String test, long trainingRows, long trainingBytes, long copies)
            implements java.io.Serializable {}

    /** An agent's rows. */
    public record Part(List<Piece> pieces) implements java.io.Serializable {
        /** Gives piece i to agent i mod p, so that a row's agent does not depend on the number of pieces. */
        static List<Part> of(List<Piece> all, int agents) {
            return IntStream.range(0, agents)
                    .mapToObj(agent -> new Part(IntStream.iterate(agent, i -> i < all.size(), i -> i + agents)
                            .mapToObj(all::get)
                            .toList()))
                    .toList();
        }

        public long trainingRows() {
            return pieces.stream().mapToLong(Piece::trainingRows).sum();
        }
    }

    public DealtTable {
        parts = List.copyOf(parts);
        batchSizes = List.copyOf(batchSizes);
    }

    /** Assigns the parts to the agents of a run. If the table is so small that an agent would have no training row, all share all rows. */
    static DealtTable of(
            HadoopFiles files,
            String directory,
            Preprocessing preprocessing,
            RecordHeader header,
            boolean weighted,
            float meanWeight,
            List<Part> parts,
            Configuration run) {
        int shared = run.value(Keys.DATA_ASSIGNMENT) == Assignment.REPLICATE ? parts.size() : run.value(Keys.GROUPS);
        for (int first = 0; first < parts.size(); first += shared) {
            if (trainingRows(parts.subList(first, first + shared)) == 0) {
                shared = parts.size();
            }
        }
        return new DealtTable(
                files,
                directory,
                preprocessing,
                header,
                weighted,
                meanWeight,
                parts,
                shared,
                AgentImages.batchSizes(run),
                shuffle(parts, run),
                new RandomStreams(run.value(Keys.SEED)),
                run.value(Keys.MODEL_VARIED) ? ElementDropout.of(preprocessing, trainingRows(parts)) : List.of(),
                run.value(Keys.GROUPS));
    }

    /** The order decides the result, so it follows from the size of the rows and not from a machine's memory. */
    private static Shuffle shuffle(List<Part> parts, Configuration run) {
        long bytes = parts.stream()
                .flatMap(part -> part.pieces().stream())
                .mapToLong(Piece::trainingBytes)
                .sum();
        boolean isLarge = bytes > 1L << 30;

        return isLarge && run.value(Keys.SHUFFLE) == Shuffle.AUTO ? Shuffle.BLOCKS : run.value(Keys.SHUFFLE);
    }

    private static long trainingRows(List<Part> parts) {
        return parts.stream().mapToLong(Part::trainingRows).sum();
    }

    /** Returns the number of training rows that repeat another. */
    public long copies() {
        return parts.stream()
                .flatMap(part -> part.pieces().stream())
                .mapToLong(Piece::copies)
                .sum();
    }

    /** Returns the same rows for the agents of a run. Their records hold the indices of categories, so the vocabularies are not sent again. */
    public DealtTable with(Configuration run) {
        return of(files, directory, preprocessing.withoutVocabularies(), header, weighted, meanWeight, parts, run);
    }

    /** Returns the length of the records in the files; see {@link RecordFile}. */
    static int length(Preprocessing preprocessing, RecordHeader header) {
        int remainder = ExactOffset.of(preprocessing).isPresent() ? 1 : 0;
        return preprocessing.hasEntries()
                ? RecordFile.VARYING
                : header.length() + preprocessing.recordNumbers() + remainder;
    }

    @Override
    public List<Input> inputs() {
        return preprocessing.inputs();
    }

    /** Only every other group has dropout, so that the validation rows can remove all of those. */
    @Override
    public void augment(int agent, InputBatch inputs, UniformRandomProvider random) {
        if (agent % groups % 2 == 1) {
            dropouts.forEach(dropout -> dropout.apply(inputs, random));
        }
    }

    @Override
    public Task task(NetworkLoss loss) {
        return preprocessing.task();
    }

    @Override
    public AgentExamples read(int agent, int probeSize) {
        RecordFile own = file(agent, Piece::training);
        int first = agent - agent % shared;
        Examples training = rows(IntStream.range(first, first + shared)
                .mapToObj(part -> part == agent ? own : file(part, Piece::training))
                .toList());
        int part = (int) Math.min(training.size(), ((long) probeSize + parts.size() - 1) / parts.size());
        return new AgentExamples(
                training,
                rows(List.of(own)),
                training.select(DistinctRows.of(streams.stream(Purpose.PROBE, agent, 0), training.size(), part)),
                rows(List.of(file(agent, Piece::validation))),
                rows(List.of(file(agent, Piece::test))),
                new BatchSampler(
                        training.size(),
                        batchSizes.get(agent),
                        epoch -> streams.stream(Purpose.SAMPLING, agent, epoch),
                        parts.size(),
                        shuffle));
    }

    private Examples rows(List<RecordFile> held) {
        return TableRows.of(preprocessing, header, meanWeight, held);
    }

    private RecordFile file(int agent, Function<Piece, String> name) {
        return RecordFile.copyOf(
                parts.get(agent).pieces().stream()
                        .map(piece -> files.file(new Path(directory, name.apply(piece))))
                        .toList(),
                length(preprocessing, header));
    }
}
