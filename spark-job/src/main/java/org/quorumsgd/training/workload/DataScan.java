package org.quorumsgd.training.workload;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaSparkContext;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Problems;
import org.quorumsgd.data.image.AgentImages;
import org.quorumsgd.data.image.ChannelStatistics;
import org.quorumsgd.data.image.ImageDataSet;
import org.quorumsgd.data.image.Normalisation;
import org.quorumsgd.engine.ComputeThreads;
import org.quorumsgd.platform.io.DataFile;
import org.quorumsgd.platform.io.DataFingerprint;

/**
 * What one look at all the data, in parallel and before any training, brings.
 *
 * @param normalisation per channel, from the training split
 * @param sha256 file to the SHA-256 of its bytes
 */
record DataScan(Normalisation normalisation, Map<String, String> sha256) {
    DataScan {
        // Not Map.copyOf, which deals its entries anew in every JVM: the manifest lists the files in their order.
        sha256 = Collections.unmodifiableMap(new LinkedHashMap<>(sha256));
    }

    /**
     * Looks at every image, each agent's share in a task of its own; on one machine in a thread, which needs no job.
     *
     * @throws InvalidInputException with the problems of all images
     */
    static DataScan run(JavaSparkContext context, AgentImages images) {
        context.setJobDescription("quorum · reading and checking the data");
        return context.isLocal() ? here(images) : look(context, images);
    }

    /** The same in threads of this JVM. */
    static DataScan here(AgentImages images) {
        return look(null, images);
    }

    private static DataScan look(@Nullable JavaSparkContext cluster, AgentImages images) {
        List<ChannelStatistics> shares = values(look(cluster, images.split().agents(), images::scan));
        ChannelStatistics statistics =
                ChannelStatistics.zero(images.dataSet().shape().channels());
        for (ChannelStatistics share : shares) {
            statistics = statistics.plus(share);
        }
        return new DataScan(statistics.normalisation(), fingerprints(cluster, images.dataSet()));
    }

    /** Of all files in their order; only those are read again that nobody has read whole. */
    private static Map<String, String> fingerprints(@Nullable JavaSparkContext cluster, ImageDataSet dataSet) {
        Map<String, String> known = new HashMap<>();
        dataSet.fingerprints().forEach(found -> known.put(found.name(), found.sha256()));
        List<DataFile> others = dataSet.files().stream()
                .filter(file -> !known.containsKey(file.name()))
                .collect(Collectors.toList());
        if (!others.isEmpty()) {
            values(look(cluster, others.size(), number -> DataFingerprint.of(others.get(number))))
                    .forEach(found -> known.put(found.name(), found.sha256()));
        }
        Map<String, String> sha256 = new LinkedHashMap<>();
        dataSet.files().forEach(file -> sha256.put(file.name(), Objects.requireNonNull(known.get(file.name()))));
        return sha256;
    }

    /** One look for each of the numbers from 0: in tasks of a cluster, or in threads of this JVM. */
    private static <T> List<Found<T>> look(@Nullable JavaSparkContext cluster, int count, Look<T> look) {
        List<Integer> numbers = IntStream.range(0, count).boxed().toList();
        if (cluster != null) {
            return cluster.parallelize(numbers, count)
                    .map(number -> Found.by(() -> look.at(number)))
                    .collect();
        }
        List<CompletableFuture<Found<T>>> looks = numbers.stream()
                .map(number ->
                        CompletableFuture.supplyAsync(() -> Found.by(() -> look.at(number)), ComputeThreads.executor()))
                .toList();
        return looks.stream().map(CompletableFuture::join).toList();
    }

    private interface Look<T> extends Serializable {
        T at(int number);
    }

    private static <T> List<T> values(List<Found<T>> all) {
        Problems problems = new Problems();
        all.forEach(found -> found.problems().forEach(problems::add));
        problems.throwIfAny();
        return all.stream().flatMap(found -> Stream.ofNullable(found.value())).toList();
    }

    /** What a task found: thrown there, problems of the input would come back as a failure of Spark's. */
    private record Found<T>(@Nullable T value, List<String> problems) implements Serializable {
        static <T> Found<T> by(Supplier<T> look) {
            try {
                return new Found<>(look.get(), new ArrayList<>());
            } catch (InvalidInputException e) {
                return new Found<>(null, new ArrayList<>(e.problems()));
            }
        }
    }
}
