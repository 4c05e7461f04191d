package org.quorumsgd.data.table.partition;

import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.quorumsgd.data.table.fit.RecordHeader;
import org.quorumsgd.model.features.RecordLayout;
import org.quorumsgd.predict.Population;

/**
 * Draws the training rows behind a model's contributions: those with the smallest random keys. A weighted sample divides each key by the row's
 * weight, which is priority sampling (Duffield, Lund and Thorup 2007).
 *
 * @param classWeights by which the records' weights have been multiplied; they do not count here
 */
record PopulationSample(int size, boolean weighted, List<Double> classWeights) implements Serializable {
    /** Returns how many rows each of so many pieces of the table offers. */
    int sizeOfAPiece(int pieces) {
        return Math.min(size, 4 + 4 * size / pieces);
    }

    /** The bits of a positive double are in the order of its values. */
    long key(long random, float[] row) {
        return weighted ? Double.doubleToLongBits(((random >>> 11) + 1) * 0x1p-53 / weight(row)) : random;
    }

    private double weight(float[] row) {
        return row[RecordHeader.WEIGHT] / (classWeights.isEmpty() ? 1 : classWeights.get((int) row[0]));
    }

    Population of(List<AgentPart> parts, DealtTable table, Map<String, String> elementNames) {
        List<Map.Entry<Long, float[]>> rows = parts.stream()
                .flatMap(part -> part.sample().entrySet().stream())
                .sorted(Map.Entry.comparingByKey())
                .limit(size)
                .toList();
        // Rows that are lighter than this were drawn by chance, and each stands for this weight.
        double threshold = weighted && size > 0 && rows.size() == size
                ? 1 / Double.longBitsToDouble(rows.get(size - 1).getKey())
                : 0;
        RecordLayout layout = table.preprocessing().layout();
        return new Population(
                rows.stream()
                        .map(Map.Entry::getValue)
                        .map(row -> layout.asNew(
                                Arrays.copyOfRange(row, table.header().length(), row.length)))
                        .toList(),
                rows.stream()
                        .map(row -> Math.max(threshold, weight(row.getValue())))
                        .toList(),
                elementNames);
    }
}
