package org.quorumsgd.training.session;

import org.quorumsgd.config.Secrets;

/** The command line of this process as Java's system properties have it: Spark writes them to the event log and on its Environment page. */
public final class RecordedCommand {
    private static final String PROPERTY = "sun.java.command";

    private RecordedCommand() {}

    /** Masks the secrets that are told by their form. */
    static void mask() {
        System.setProperty(PROPERTY, Secrets.masked(System.getProperty(PROPERTY, "")));
    }

    /** Takes out an argument that is a secret as a whole. */
    public static void replace(String secret, String shown) {
        System.setProperty(PROPERTY, System.getProperty(PROPERTY, "").replace(secret, shown));
    }
}
