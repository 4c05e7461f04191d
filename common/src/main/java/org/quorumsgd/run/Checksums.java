package org.quorumsgd.run;

import java.io.IOException;
import java.io.InputStream;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.quorumsgd.config.InvalidInputException;

/**
 * The hashes of a model's binary files, whose damage no parser would notice: {@code checksums.json}. {@code usable.py} reads it too.
 *
 * @param sha256 by the file's name
 */
public record Checksums(Map<String, String> sha256) {
    public static final String FILE = "checksums.json";

    /** Those of a model that was stored without the file. */
    public static final Checksums NONE = new Checksums(Map.of());

    public Checksums {
        sha256 = Collections.unmodifiableMap(new TreeMap<>(sha256));
    }

    /** Returns these with the hash of a file, if it is of a kind that has one. */
    public Checksums with(String name, String hash) {
        Map<String, String> all = new TreeMap<>(sha256);
        if (name.matches(".*\\.(safetensors|onnx)|model\\.(zip|pt|pkl)")) {
            all.put(name, hash);
        }
        return new Checksums(all);
    }

    /** @throws InvalidInputException if a file of the directory is not the one that training wrote */
    public void verify(String directory, String name, InputStream content) throws IOException {
        String expected = sha256.get(name);
        if (expected != null) {
            require(directory + "/" + name, QuorumHash.sha256(content), expected);
        }
    }

    /** @throws InvalidInputException if the hashes differ */
    public static void require(String file, String found, String expected) {
        if (!found.equals(expected)) {
            throw InvalidInputException.of("Invalid " + file + ": its SHA-256 is " + found + " (expected " + expected
                    + ", which training recorded; the file is damaged or of another run)");
        }
    }

    public byte[] toJson() {
        return Json.pretty(this);
    }

    public static Checksums fromJson(String file, byte[] json) {
        return Json.read(file, json, Checksums.class);
    }
}
