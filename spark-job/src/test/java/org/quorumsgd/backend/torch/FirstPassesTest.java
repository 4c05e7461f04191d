package org.quorumsgd.backend.torch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.bytedeco.pytorch.global.torch.full;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.bytedeco.javacpp.PointerScope;
import org.bytedeco.pytorch.Scalar;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.config.CpuConvolution;
import org.quorumsgd.model.learning.ExampleBatch;
import org.quorumsgd.model.task.CrossEntropy;
import org.quorumsgd.random.Purpose;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Vector;

/** What libtorch's first gradients depend on: the network, the minibatch, and nothing else in the process. */
@Tag("native")
final class FirstPassesTest {
    /** Processes that begin. */
    private static final int STARTS = Integer.getInteger("quorum.torch.starts", 1);

    /** Shapes that a process meets, each in all threads at once. */
    private static final int SHAPES = Integer.getInteger("quorum.torch.shapes", 60);

    /** LeNet's 20 and 50 channels are padded to 32 and 64. Where libtorch did not clear its memory, 4 of 4 tries gave NaN. */
    @Test
    void whatMemoryHeldBeforeReachesNoGradient() {
        var problem = BothBackends.of("lenet", BothBackends.DIGIT, "").torch();
        AgentState at = problem.start(0);
        try (Objective objective = problem.open(0)) {
            Vector gradient = at.position().zeros();
            double loss = objective.gradient(0, at.position(), at.statistics().copy(), gradient);
            assertThat(loss).isFinite();
            for (int again = 0; again < 20; again++) {
                leaveNotANumber();
                Vector next = at.position().zeros();
                assertThat(objective.gradient(0, at.position(), at.statistics().copy(), next))
                        .isEqualTo(loss);
                assertThat(next.sameBits(gradient)).isTrue();
            }
        }
    }

    /** In memory that is given back, of the sizes that a pass asks for. */
    private static void leaveNotANumber() {
        try (PointerScope freed = new PointerScope()) {
            for (long floats = 1 << 8; floats <= 1 << 15; floats += floats / 2) {
                full(new long[] {floats}, new Scalar(Float.NaN));
            }
        }
    }

    /** Where first passes went side by side, about every second start of 60 shapes gave another gradient or ended by a signal. */
    @Test
    void agentsThatMeetAShapeTogetherGetTheGradientsOfOneThatIsAlone() throws IOException, InterruptedException {
        String alone = gradients(1);
        for (int start = 0; start < STARTS; start++) {
            assertThat(gradients(2)).as("start " + start).isEqualTo(alone);
        }
    }

    /** The hashes that a new process prints, and how it ended. */
    private static String gradients(int threads) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-XX:-CreateCoredumpOnCrash",
                        "-XX:ErrorFile=/dev/null",
                        "-cp",
                        System.getProperty("java.class.path"),
                        FirstPassesTest.class.getName(),
                        Integer.toString(threads),
                        Integer.toString(SHAPES))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return output + "exit code " + process.waitFor();
    }

    /** Prints for each shape the hash of its gradient, of all threads if they differ. */
    public static void main(String[] arguments) throws InterruptedException, ExecutionException {
        int threads = Integer.parseInt(arguments[0]);
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        var problem = BothBackends.of(
                        "boffi-cnn", BothBackends.PHOTO, "model { channels = [16, 32, 16], fully-connected = 1 }")
                .torch();
        float[] point = problem.start(0).position().hostValues();
        float[] statistics = problem.start(0).statistics().hostValues();
        CyclicBarrier together = new CyclicBarrier(threads);
        for (int batch = 1; batch <= Integer.parseInt(arguments[1]); batch++) {
            float[] pixels = new float[batch * BothBackends.PHOTO.pixels()];
            var random = new RandomStreams(1).stream(Purpose.PROBE, 0, batch);
            for (int i = 0; i < pixels.length; i++) {
                pixels[i] = random.nextFloat();
            }
            List<Future<Integer>> hashes = new ArrayList<>();
            for (int thread = 0; thread < threads; thread++) {
                hashes.add(pool.submit(() -> gradient(problem, pixels, point, statistics, together)));
            }
            List<Integer> found = new ArrayList<>();
            for (Future<Integer> hash : hashes) {
                found.add(hash.get());
            }
            System.out.println(found.stream().distinct().toList());
        }
        pool.shutdown();
    }

    private static int gradient(
            TorchProblem problem, float[] pixels, float[] point, float[] statistics, CyclicBarrier together)
            throws InterruptedException, BrokenBarrierException {
        Vector gradient = HeapVector.zeros(point.length);
        try (LossGradient loss = new TorchGradient(
                problem.network(),
                problem.l2(),
                new CrossEntropy(problem.images().dataSet().classes()),
                problem.arithmetic(),
                CpuConvolution.DIRECT,
                new DeviceMemory(TorchDevice.CPU))) {
            together.await();
            loss.take(
                    new ExampleBatch(pixels, new float[pixels.length / BothBackends.PHOTO.pixels()]),
                    new RandomStreams(1).stream(Purpose.LAYERS, 0, 0),
                    HeapVector.owning(point.clone()),
                    HeapVector.owning(statistics.clone()),
                    gradient);
        }
        return Arrays.hashCode(gradient.hostValues());
    }
}
