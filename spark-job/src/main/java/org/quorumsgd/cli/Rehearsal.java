package org.quorumsgd.cli;

import java.io.IOException;
import java.util.List;
import org.apache.spark.SparkUserAppException;

/** Runs several commands in one JVM, so that {@code bin/share-classes} can archive the classes of all of them. */
public final class Rehearsal {
    private static final String NEXT = "then";

    private Rehearsal() {}

    /** Takes the commands' arguments with the word {@code then} between two commands. */
    public static void main(String[] args) throws IOException, SparkUserAppException {
        List<String> left = List.of(args);
        for (int end = left.indexOf(NEXT); end >= 0; end = left.indexOf(NEXT)) {
            Quorum.main(left.subList(0, end).toArray(String[]::new));
            left = left.subList(end + 1, left.size());
        }
        Quorum.main(left.toArray(String[]::new));
    }
}
