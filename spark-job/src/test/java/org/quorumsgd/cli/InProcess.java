package org.quorumsgd.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import sun.misc.Signal;

/** A command run in the test's JVM: what it printed and how it ended. */
public record InProcess(int exitCode, List<String> out, List<String> err) {
    public static InProcess run(String... arguments) {
        return runOn("local[2]", arguments);
    }

    public static InProcess runOn(String master, String... arguments) {
        return of(master, () -> Quorum.execute(arguments));
    }

    /** What spark-submit would set stands in system properties while the command runs. */
    static InProcess of(String master, IntSupplier command) {
        Map<String, String> settings = Map.of(
                "spark.master", master,
                "spark.ui.enabled", "false",
                "spark.driver.host", "127.0.0.1",
                "spark.driver.bindAddress", "127.0.0.1");
        PrintStream out = System.out;
        PrintStream err = System.err;
        ByteArrayOutputStream outBytes = new ByteArrayOutputStream();
        ByteArrayOutputStream errBytes = new ByteArrayOutputStream();
        settings.forEach(System::setProperty);
        System.setOut(new PrintStream(outBytes, true, UTF_8));
        System.setErr(new PrintStream(errBytes, true, UTF_8));
        try {
            int code = command.getAsInt();
            return new InProcess(code, lines(outBytes), lines(errBytes));
        } finally {
            System.setOut(out);
            System.setErr(err);
            settings.keySet().forEach(System::clearProperty);
        }
    }

    /** The same for a command that trains: SIGTERM comes after a round of one of its runs. */
    public static InProcess interruptedAfter(long round, RunFiles run, Supplier<InProcess> command)
            throws InterruptedException {
        Thread signaller = new Thread(() -> {
            if (run.awaitRound(round)) {
                Signal.raise(new Signal("TERM"));
            }
        });
        signaller.start();
        InProcess ended = command.get();
        signaller.interrupt();
        signaller.join();
        return ended;
    }

    private static List<String> lines(ByteArrayOutputStream bytes) {
        return bytes.toString(UTF_8).lines().toList();
    }
}
