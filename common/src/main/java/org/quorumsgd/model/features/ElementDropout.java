package org.quorumsgd.model.features;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import org.apache.commons.rng.UniformRandomProvider;

/**
 * Hides some elements of a list or words of a text in training, so that a classifier cannot memorise rows by their rare ones. It harms where a
 * single element decides the label, and shrinks the predictions of a regression.
 *
 * @param first the first of the column's indices in its input, and {@code end} the one after the last
 */
public record ElementDropout(String input, int first, int end) implements Serializable {
    private static final float RATE = 0.3f;
    private static final int MOST_ROWS_PER_FEATURE = 10;

    /** Returns the dropout of each column that has enough features to memorise so many training rows. */
    public static List<ElementDropout> of(Preprocessing preprocessing, long rows) {
        List<ElementDropout> all = new ArrayList<>();
        RecordLayout layout = preprocessing.layout();
        for (int i = 0;
                !preprocessing.classes().isEmpty()
                        && i < preprocessing.columns().size();
                i++) {
            Column column = preprocessing.columns().get(i);
            if (column.kind().codec.isBag() && rows <= (long) MOST_ROWS_PER_FEATURE * column.length()) {
                all.add(
                        column.transform().lookups() > 0
                                ? new ElementDropout(
                                        Preprocessing.LOOKUPS, layout.firstLookup(i), layout.firstLookup(i + 1))
                                : new ElementDropout(Preprocessing.ownInput(i), 0, column.length()));
            }
        }
        return all;
    }

    /** Changes a minibatch in place, and keeps the mean of each value. */
    public void apply(InputBatch batch, UniformRandomProvider random) {
        batch.sparse(input)
                .scale(index -> index < first || index >= end ? 1 : random.nextFloat() < RATE ? 0 : 1 / (1 - RATE));
    }
}
