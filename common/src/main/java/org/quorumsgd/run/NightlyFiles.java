package org.quorumsgd.run;

import java.nio.charset.StandardCharsets;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.PlainLine;

/** The files by which a nightly batch tells every reader of models which run to use. */
public final class NightlyFiles {
    /** In {@code NAME-last-good/LABEL}, it holds {@code NAME-DATE/LABEL}. One small file can be replaced atomically on any file system. */
    public static final String LINK = "last-good.txt";

    /** In a run that must not be used, it holds the reason. */
    public static final String REFUSED = "refused.txt";

    /** What a reader expects instead of such a run. */
    public static final String NOT_REFUSED = "a delivered model; " + REFUSED + " says why this one was refused";

    private NightlyFiles() {}

    /** Returns the name of the file that lies beside a run until the gate has passed it. */
    public static String held(String run) {
        return "." + run + ".held";
    }

    /** Returns whether the content of {@link #REFUSED} says that the run was withdrawn after its delivery. */
    public static boolean isWithdrawal(String reason) {
        return reason.startsWith("Withdrawn");
    }

    /**
     * Returns the path of the run that a link names, relative to the link's directory.
     *
     * @throws InvalidInputException if the content is anything but a night and a label
     */
    public static String target(String directory, byte[] link) {
        String text = new String(link, StandardCharsets.UTF_8).strip();
        if (!text.matches("[\\w.-]+-\\d{4}-\\d\\d-\\d\\d/(?!\\.)[\\w.=,-]+")) {
            throw InvalidInputException.of(
                    "Invalid " + directory + "/" + LINK + ": " + PlainLine.of(text) + " (expected NAME-DATE/LABEL)");
        }
        return "../../" + text;
    }
}
