package org.quorumsgd.store;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The process that a {@link WriterLock}'s mark names.
 *
 * @param rank the number of a task's attempt, which replaces those with lower ones; 0 for a driver
 */
record Holder(long process, String host, Instant since, long rank) {
    private static final Pattern TEXT =
            Pattern.compile("process (\\d{1,18}) on (\\S+) since (\\S+Z), rank (\\d{1,18})\n");

    static Holder here(long rank) {
        return new Holder(ProcessHandle.current().pid(), thisHost(), Instant.now(), rank);
    }

    /** Returns nothing for a mark that is still being written. */
    static Optional<Holder> parse(String text) {
        Matcher parts = TEXT.matcher(text);
        return parts.matches()
                ? Optional.of(new Holder(
                        Long.parseLong(parts.group(1)),
                        parts.group(2),
                        Instant.parse(parts.group(3)),
                        Long.parseLong(parts.group(4))))
                : Optional.empty();
    }

    String text() {
        return this + ", rank " + rank + "\n";
    }

    /** Returns whether it is known to be gone, without waiting for its signs of life. */
    boolean isGoneFor(Holder successor) {
        return rank < successor.rank
                || (host.equals(successor.host)
                        && ProcessHandle.of(process).filter(this::is).isEmpty());
    }

    /** A zombie has no command line, and a container that is started again has the same numbers. */
    private boolean is(ProcessHandle candidate) {
        ProcessHandle.Info info = candidate.info();
        return info.commandLine().isPresent()
                && info.startInstant().orElse(since).isBefore(since.plusSeconds(2));
    }

    private static String thisHost() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "localhost";
        }
    }

    @Override
    public String toString() {
        return "process " + process + " on " + host + " since " + since.truncatedTo(ChronoUnit.SECONDS);
    }
}
