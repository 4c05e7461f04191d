package org.quorumsgd.store;

import java.io.IOException;
import java.io.InputStream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.SavedText;
import org.quorumsgd.config.WholeFile;

/** A file that somebody has typed, on any Hadoop file system and in any encoding of {@link SavedText}. */
public final class SmallText {
    private SmallText() {}

    /** @throws InvalidInputException where it cannot be read, which names it by {@code what} */
    public static String read(Configuration hadoop, String what, String file) {
        try (InputStream in = new Path(file).getFileSystem(hadoop).open(new Path(file))) {
            return SavedText.of(WholeFile.read(in, what, file));
        } catch (InvalidInputException e) {
            throw e;
        } catch (IOException | RuntimeException e) { // a client that is not on the class path is no IOException
            throw InvalidInputException.of(
                    "Invalid " + what + ": " + file + " (expected a readable file: " + e.getMessage() + ")");
        }
    }
}
