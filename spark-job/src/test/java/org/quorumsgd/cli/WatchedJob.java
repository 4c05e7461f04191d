package org.quorumsgd.cli;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A command of {@code bin/quorum} whose tab answers.
 *
 * @param tab the address of the tab's first page
 */
record WatchedJob(JobProcess process, String tab) implements AutoCloseable {
    static WatchedJob start(Path directory, String master, List<String> arguments) {
        int port = FreePort.find();
        List<String> options = new ArrayList<>(JobProcess.localOptions());
        options.addAll(List.of("--conf", "spark.ui.enabled=true", "--conf", "spark.ui.port=" + port));
        options.addAll(List.of(
                "--conf",
                "spark.eventLog.enabled=true",
                "--conf",
                "spark.eventLog.dir=" + directory.resolve(".events")));
        List<String> command = new ArrayList<>(JobProcess.submission(directory, master, options));
        command.addAll(arguments);
        command.add("--out=" + directory);
        directory.resolve(".events").toFile().mkdir();
        return answering(
                JobProcess.start(directory, command.toArray(String[]::new)), "http://127.0.0.1:" + port + "/quorum/");
    }

    /** Starts a History Server, and waits for the tab of an application. */
    static WatchedJob history(Path directory, Object application) {
        int port = FreePort.find();
        String quorum = JobProcess.REPOSITORY.resolve("bin/quorum").toString();
        return answering(
                JobProcess.start(directory, quorum, "history", "--port=" + port, "--out=" + directory),
                "http://127.0.0.1:" + port + "/history/" + application + "/quorum/");
    }

    static WatchedJob answering(JobProcess process, String tab) {
        try {
            process.await("the tab answers at " + tab, () -> BatchPageIT.answers(tab));
            return new WatchedJob(process, tab);
        } catch (AssertionError e) {
            process.close();
            throw e;
        }
    }

    /** Returns the tab of another application of this History Server, once it answers. */
    String tabOf(Object application) {
        String other = tab.replaceFirst("/history/[^/]+/", "/history/" + application + "/");
        return answering(process, other).tab;
    }

    @Override
    public void close() {
        process.close();
    }
}
