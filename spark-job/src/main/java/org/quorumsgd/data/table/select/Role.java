package org.quorumsgd.data.table.select;

/** The columns that precede the features in a row of {@link SelectedColumns#select}, which has them under these names. Their order is not stored. */
public enum Role {
    LABEL,
    WEIGHT,
    SPLIT,
    TIME,
    POSITION;

    private static final int COUNT = values().length;

    @SuppressWarnings("EnumOrdinal") // the rows are selected in the order of the constants
    public int place() {
        return ordinal();
    }

    public static int placeOfFeature(int index) {
        return COUNT + index;
    }
}
