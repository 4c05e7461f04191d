package org.quorumsgd.suite;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.quorumsgd.backend.torch.TorchGradientLoop;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Notice;
import org.quorumsgd.contender.Contender;
import org.quorumsgd.dl4j.GradientLoop;
import org.quorumsgd.training.workload.ImageWorkload;
import org.quorumsgd.training.workload.NoiseWorkload;

/** The gradient of a network in one thread for each agent, without Spark or coupling. The amount is steps, and the result images per second. */
final class BareLoopContender implements Contender {
    private final String description;
    private final long parameters;
    private final int batchSize;
    private final List<IntConsumer> works;
    private final ExecutorService threads;

    BareLoopContender(Configuration configuration) {
        ImageWorkload workload = NoiseWorkload.images(configuration);
        String library = workload.enable().stream().map(Notice::toString).collect(Collectors.joining("; "));
        int agents = configuration.value(Keys.AGENTS);
        this.batchSize = configuration.value(Keys.BATCH_SIZE);
        this.description = "gradient loop in " + agents + " threads, minibatch " + batchSize
                + ", no Spark, no coupling; " + library;
        this.parameters = workload.parameters();
        this.works = IntStream.range(0, agents)
                .mapToObj(agent -> bareLoop(configuration, NoiseWorkload.networkJson(configuration), batchSize))
                .toList();
        this.threads = Executors.newFixedThreadPool(agents);
    }

    private static IntConsumer bareLoop(Configuration configuration, String network, int batchSize) {
        return switch (configuration.value(Keys.MODEL_BACKEND)) {
            case DL4J -> new GradientLoop(network, NoiseWorkload.SHAPE.input(), NoiseWorkload.CLASSES, batchSize)::run;
            case JAVA -> throw new IllegalArgumentException("Plain Java computes no network of images");
            case TORCH ->
                new TorchGradientLoop(configuration, NoiseWorkload.SHAPE.input(), NoiseWorkload.CLASSES, batchSize)
                        ::run;
        };
    }

    @Override
    public String description() {
        return description;
    }

    @Override
    public long parameters() {
        return parameters;
    }

    @Override
    public double run(int amount) {
        long begin = System.nanoTime();
        List<Future<?>> running = new ArrayList<>();
        works.forEach(work -> running.add(threads.submit(() -> work.accept(amount))));
        try {
            for (Future<?> thread : running) {
                thread.get();
            }
        } catch (InterruptedException | ExecutionException e) {
            throw new IllegalStateException(e);
        }
        return (double) amount * batchSize * works.size() / ((System.nanoTime() - begin) * 1e-9);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
