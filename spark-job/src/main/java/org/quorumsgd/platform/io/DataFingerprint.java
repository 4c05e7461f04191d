package org.quorumsgd.platform.io;

import java.io.IOException;
import java.io.InputStream;
import java.io.Serializable;

/**
 * Identifies a file's content for the run's manifest.
 *
 * @param sha256 SHA-256 of the file as it is stored (packed, if it is packed), lower-case hexadecimal
 */
public record DataFingerprint(String name, long bytes, String sha256) implements Serializable {
    /** Streams the file once. */
    public static DataFingerprint of(DataFile file) {
        DigestedFile digested = new DigestedFile(file);
        try (InputStream in = digested.open()) {
            return digested.fingerprint();
        } catch (IOException e) {
            throw DataProblems.unreadable(file.name(), e);
        }
    }
}
