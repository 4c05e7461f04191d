package org.quorumsgd.data.table.scan;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.model.features.Preprocessing;

/** Estimates the heap that the driver needs for a column's categories. */
public record VocabularyMemory(String column, long values, double meanTextBytes) {
    /** A text is held as a string, in the saved preprocessing and in the served model, and each of those is copied as it is made. */
    private static final int COPIES = 6;

    /** The objects around a text, and its entries in maps. */
    private static final int BYTES_BESIDE = 200;

    /** Returns the bytes for all columns of a model. */
    public static double bytesOf(Preprocessing preprocessing) {
        return preprocessing.allColumns().stream()
                .mapToDouble(column -> new VocabularyMemory(
                                column.name(),
                                column.categories().size(),
                                column.categories().stream()
                                        .limit(1000)
                                        .mapToInt(String::length)
                                        .average()
                                        .orElse(0))
                        .bytes())
                .sum();
    }

    private double bytes() {
        return values * (COPIES * meanTextBytes + BYTES_BESIDE);
    }

    /** @throws InvalidInputException if the columns need more than this heap */
    static void require(List<VocabularyMemory> columns, long heapBytes) {
        double bytes = columns.stream().mapToDouble(VocabularyMemory::bytes).sum();
        if (bytes > heapBytes) {
            VocabularyMemory largest = Collections.max(columns, Comparator.comparingDouble(VocabularyMemory::bytes));
            throw InvalidInputException.of(String.format(
                    Locale.ROOT,
                    "Invalid spark.driver.memory: %d MiB (expected more than %.0f MiB for the categories, of which %s has %,d; or leave that column out of %s)",
                    heapBytes >> 20,
                    bytes / (1 << 20),
                    PlainLine.of(largest.column),
                    largest.values,
                    Keys.DATA_FEATURES.name()));
        }
    }
}
