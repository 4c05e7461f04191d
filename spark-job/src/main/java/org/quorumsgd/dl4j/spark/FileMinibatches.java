package org.quorumsgd.dl4j.spark;

import java.io.IOException;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaRDD;
import org.deeplearning4j.core.loader.DataSetLoader;
import org.deeplearning4j.core.loader.MultiDataSetLoader;
import org.deeplearning4j.spark.data.loader.RemoteFileSource;
import org.nd4j.common.loader.Source;
import org.nd4j.linalg.dataset.api.MultiDataSet;
import org.quorumsgd.dl4j.Minibatches;
import org.quorumsgd.engine.TaskHadoop;

/**
 * Minibatches in files on any Hadoop file system, read where they are needed.
 *
 * @param minibatches the pieces that each is made of
 */
record FileMinibatches(List<List<Piece>> minibatches, int agents, Reader reader) implements Minibatches {
    /** Examples {@code from .. to - 1} of a file, or all where it has fewer. */
    record Piece(String path, int from, int to) implements Serializable {
        static Piece whole(String path) {
            return new Piece(path, 0, Integer.MAX_VALUE);
        }
    }

    private record FileSize(String path, int examples) implements Serializable {}

    /** Makes data of a file. */
    @FunctionalInterface
    interface Reader extends Serializable {
        MultiDataSet read(Source source) throws IOException;

        default MultiDataSet read(String path) throws IOException {
            return read(new RemoteFileSource(path, new Path(path).getFileSystem(TaskHadoop.configuration())));
        }
    }

    static Reader reader(DataSetLoader loader) {
        return source -> loader.load(source).toMultiDataSet();
    }

    static Reader reader(MultiDataSetLoader loader) {
        return loader::load;
    }

    /**
     * Cuts the examples of a user's files, one file after another, into minibatches of one size; the last may be smaller. The files stay
     * where they are.
     *
     * @param seed of the order of the files, and of the minibatches, because a large file may be sorted
     */
    static DealtMinibatches deal(JavaRDD<String> paths, int batchSize, int atMost, long seed, Reader reader) {
        List<FileSize> files =
                new ArrayList<>(paths.map(path -> new FileSize(path, MinibatchBytes.examples(reader.read(path))))
                        .collect());
        shuffle(files, seed);
        List<List<Piece>> minibatches = new ArrayList<>();
        int room = 0;
        for (FileSize file : files) {
            int from = 0;
            while (from < file.examples) {
                if (room == 0) {
                    minibatches.add(new ArrayList<>());
                    room = batchSize;
                }
                int to = from + Math.min(room, file.examples - from);
                minibatches.get(minibatches.size() - 1).add(new Piece(file.path, from, to));
                room -= to - from;
                from = to;
            }
        }
        shuffle(minibatches.subList(0, Math.max(0, minibatches.size() - 1)), seed + 1);
        int agents = Math.min(minibatches.size(), atMost);
        return new DealtMinibatches(
                new FileMinibatches(List.copyOf(minibatches), agents, reader), minibatches.size(), agents);
    }

    private static <T> void shuffle(List<T> items, long seed) {
        List<T> given = List.copyOf(items);
        ShuffledOrder order = ShuffledOrder.of(seed, Math.max(1, given.size()));
        for (int i = 0; i < given.size(); i++) {
            items.set(Math.toIntExact(order.at(i)), given.get(i));
        }
    }

    @Override
    public int count(int agent) {
        return DealtMinibatches.share(minibatches.size(), agents, agent);
    }

    @Override
    public MultiDataSet read(int agent, int index) throws IOException {
        List<MultiDataSet> parts = new ArrayList<>();
        for (Piece piece : minibatches.get(index * agents + agent)) {
            MultiDataSet data = reader.read(piece.path);
            int examples = MinibatchBytes.examples(data);
            boolean whole = piece.from == 0 && piece.to >= examples;
            parts.add(whole ? data : MinibatchBytes.part(data, piece.from, piece.to));
        }
        return parts.size() == 1 ? parts.get(0) : org.nd4j.linalg.dataset.MultiDataSet.merge(parts);
    }
}
