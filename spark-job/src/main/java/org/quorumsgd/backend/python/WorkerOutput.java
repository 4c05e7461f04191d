package org.quorumsgd.backend.python;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/** Reads a worker's standard error. It passes on what the user's code prints, as pyspark does, and keeps the signs of {@code progress.py}. */
final class WorkerOutput {
    private static final int KEPT_LINES = 20;
    private static final int KEPT_FRAMES = 10;

    /** A sign may follow a line that the user's code has not ended. Without a stack, it means progress. */
    private static final Pattern SIGN = Pattern.compile("\u001equorum (\\d{1,18}) (.*)");

    /** A frame of Python's {@code faulthandler}, which writes the stacks of a process that holds the GIL, the main thread's last. */
    private static final Pattern FRAME = Pattern.compile("  File \"(?:.*/)?(.*)\", line (\\d+) in (.*)");

    private record Stack(String frames, long look) {}

    private final Thread reader;
    private final Deque<String> lastLines = new ArrayDeque<>();
    private final Map<Long, Stack> stacks = new TreeMap<>();
    private final List<String> framesWithGil = new ArrayList<>();
    private final Set<Long> processes = new HashSet<>();

    /** The frames do not name their process. It is one of these, which have given no sign since. */
    private final Set<Long> mayHoldGil = new HashSet<>();

    private long progress;
    private long looks;

    WorkerOutput(Process process) {
        reader = new Thread(() -> read(process), "quorum-python-output");
        reader.setDaemon(true);
        reader.start();
    }

    private void read(Process process) {
        try (BufferedReader output = process.errorReader(StandardCharsets.UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                Matcher sign = SIGN.matcher(line);
                if (sign.find()) {
                    signed(Long.parseLong(sign.group(1)), sign.group(2));
                    System.err.print(line.substring(0, sign.start()));
                } else {
                    System.err.println(line);
                    printed(line);
                }
            }
        } catch (IOException e) {
            LoggerFactory.getLogger(WorkerOutput.class).debug("The output of a Python worker has ended", e);
        }
    }

    private synchronized void signed(long process, String stack) {
        processes.add(process);
        mayHoldGil.remove(process);
        if (stack.isEmpty()) {
            progress++;
            stacks.remove(process);
            framesWithGil.clear();
        } else {
            stacks.put(process, new Stack(stack, looks));
        }
    }

    private synchronized void printed(String line) {
        lastLines.add(line);
        if (lastLines.size() > KEPT_LINES) {
            lastLines.remove();
        }
        Matcher frame = FRAME.matcher(line);
        if (line.endsWith("(most recent call first):")) {
            framesWithGil.clear();
            mayHoldGil.addAll(processes);
        } else if (frame.matches() && framesWithGil.size() < KEPT_FRAMES) {
            framesWithGil.add(frame.group(3) + " (" + frame.group(1) + ":" + frame.group(2) + ")");
        }
    }

    /** Returns a number that grows while the worker or one of its preparing processes gets on. It is 0 until the first sign. */
    synchronized long progress() {
        return progress;
    }

    /** Counts a look of the {@link HangWatch}, and returns the progress. */
    synchronized long look() {
        looks++;
        return progress;
    }

    /**
     * Returns where the worker and its preparing processes have been stuck for so many looks. A stuck process repeats its stack at each. One that has
     * been silent for half of them is stopped, dead or holds the GIL, and may have left the place that it last reported.
     */
    synchronized String stall(long worker, long stalledLooks) {
        stacks.values().removeIf(stack -> 2 * (looks - stack.look()) > stalledLooks);

        List<String> parts = new ArrayList<>();
        if (stacks.containsKey(worker)) {
            parts.add("the Python process " + worker + " is in "
                    + stacks.get(worker).frames());
        }
        stacks.forEach((process, stack) -> {
            if (process != worker) {
                parts.add("the process " + process + ", which runs prepare, is in " + stack.frames());
            }
        });
        if (!framesWithGil.isEmpty() && !mayHoldGil.isEmpty()) {
            parts.add("the Python process " + worker + " or a child holds the GIL in "
                    + String.join(" < ", framesWithGil));
        }
        String unknown = progress == 0 ? " is still importing its libraries" : " is stopped or swapping";
        return parts.isEmpty() ? "the Python process " + worker + unknown : String.join("; ", parts);
    }

    /** Waits so long for the end of the output, and returns its last lines. */
    List<String> lastLines(long millis) throws InterruptedException {
        reader.join(millis);
        synchronized (this) {
            return List.copyOf(lastLines);
        }
    }
}
