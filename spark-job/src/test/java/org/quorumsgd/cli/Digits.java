package org.quorumsgd.cli;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** The digits inside the jar as ordinary files, the same images for training and for the test. */
final class Digits {
    private Digits() {}

    static Path writtenTo(Path folder) throws IOException {
        Files.createDirectory(folder);
        for (String split : List.of("train-", "t10k-")) {
            for (String kind : List.of("images-idx3-ubyte.gz", "labels-idx1-ubyte.gz")) {
                try (InputStream in = Digits.class.getResourceAsStream("/org/quorumsgd/data/digits/" + kind)) {
                    Files.copy(Objects.requireNonNull(in), folder.resolve(split + kind));
                }
            }
        }
        return folder;
    }
}
