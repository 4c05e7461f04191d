package org.quorumsgd.config;

import java.util.List;

/**
 * What the settings of the table preset depend on in the data.
 *
 * @param features the features of all the network's inputs, counting each bin and category
 * @param minorityShare the share of the training rows that are not of the most frequent class
 * @param explainedShare how much of the label's variance a sum of simple terms explains, from 0 to 1
 * @param earlierLayers the hidden layers of the model that a warm start continues, if any
 */
public record TableSize(
        long trainingRows,
        long validationRows,
        int features,
        boolean hasTwoClasses,
        double minorityShare,
        double explainedShare,
        List<Integer> earlierLayers) {

    public TableSize(long trainingRows, long validationRows, int features) {
        this(trainingRows, validationRows, features, false, 1, 0, List.of());
    }

    /** Stands in for a table that has not been read yet, so that a configuration can be checked without its data. */
    static final TableSize UNKNOWN = new TableSize(10_000, 2_500, 500);

    /** Returns how many networks the ensemble of a table with so many training rows has at most. */
    public static int mostGroups(long trainingRows) {
        return TableSettings.affordableGroups((double) trainingRows);
    }
}
