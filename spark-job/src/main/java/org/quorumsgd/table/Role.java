package org.quorumsgd.table;

/** The columns that precede the features in a row of {@link SelectedColumns#select}, which has them under these names. Their order is not stored. */
enum Role {
    LABEL,
    WEIGHT,
    SPLIT,
    TIME,
    POSITION;

    private static final int COUNT = values().length;

    @SuppressWarnings("EnumOrdinal") // the rows are selected in the order of the constants
    int place() {
        return ordinal();
    }

    static int placeOfFeature(int index) {
        return COUNT + index;
    }
}
