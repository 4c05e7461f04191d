package org.quorumsgd.model.features;

import java.io.Serializable;
import java.util.List;

/**
 * A column of a table as training saw it, with the transform that turns it into features.
 *
 * <p>A row reaches the transforms as a <em>record</em> of floats. It begins with {@link #numbers} values for each column: numbers as they
 * are, dates as days since 1970, a category as its index or {@link #UNSEEN}, and NaN for whatever is missing. The {@link Derived} columns come next. Then each column that
 * {@link Kind#hasEntries has entries} follows with its number of entries and an index and a value for each of them.
 *
 * @param numbers how many values the column has in the first part of a record
 * @param categories the values that have an index, in the order of the indices
 * @param pooledShare the share of the training rows whose category is too rare to have an index, from 0 to 1
 * @param minimum the smallest finite training value of each number; empty where it is not known, above the maximum where there was none
 * @param maximum the largest one
 */
@SuppressWarnings("ArrayRecordComponent") // no one compares columns
public record Column(
        String name,
        Kind kind,
        int numbers,
        List<String> categories,
        double pooledShare,
        float[] minimum,
        float[] maximum,
        Transform transform)
        implements Serializable {

    /** Stands in a record for a category that has no index. */
    public static final float UNSEEN = -1;

    /** What a column holds. */
    public enum Kind {
        NUMBER("number", new ColumnCodec.OfNumber()),
        /** An array or a vector of a fixed length. */
        NUMBERS("numbers", new ColumnCodec.OfArray()),
        /** A date or a timestamp. */
        DATE("date", new ColumnCodec.OfDate()),
        CATEGORY("category", new ColumnCodec.OfCategory()),
        /** Free text, whose words are hashed. */
        TEXT("text", new ColumnCodec.OfText()),
        /** A long vector, of which only the values other than 0 are kept. */
        SPARSE("sparse vector", new ColumnCodec.OfSparse()),
        /** Ids or words in any number and order. */
        LIST("list", new ColumnCodec.OfList()),
        /** A number for each of some ids or words. */
        MAP("map", new ColumnCodec.OfMap());

        final String description;

        @SuppressWarnings("ImmutableEnumChecker") // codecs have no state
        public final ColumnCodec codec;

        Kind(String description, ColumnCodec codec) {
            this.description = description;
            this.codec = codec;
        }

        /** Returns whether its entries are those of its categories. */
        public boolean hasKeys() {
            return codec instanceof ColumnCodec.OfKeys;
        }

        /** Returns whether such a column stands in the second part of a record. */
        public boolean hasEntries() {
            return codec instanceof ColumnCodec.OfEntries;
        }
    }

    /** How a value compares with the training rows. */
    public enum Status {
        KNOWN,
        MISSING,
        /** A category that training has not seen, or has pooled with other rare ones. */
        UNSEEN,
        /** A number below or above all training values. */
        OUT_OF_RANGE
    }

    public Column {
        categories = List.copyOf(categories);
    }

    /** Returns the column without the names of its categories, which its transform does not need. */
    public Column withoutCategories() {
        return new Column(name, kind, numbers, List.of(), pooledShare, minimum, maximum, transform);
    }

    public Column named(String other) {
        return new Column(other, kind, numbers, categories, pooledShare, minimum, maximum, transform);
    }

    /** Describes a column without categories and without a range. */
    public static Column of(String name, Kind kind, int numbers, Transform transform) {
        return new Column(name, kind, numbers, List.of(), 0, new float[0], new float[0], transform);
    }

    public static Column ofCategories(String name, List<String> categories, double pooledShare, Transform transform) {
        return new Column(name, Kind.CATEGORY, 1, categories, pooledShare, new float[0], new float[0], transform);
    }

    public boolean isCategory() {
        return kind == Kind.CATEGORY;
    }

    public boolean isDate() {
        return kind == Kind.DATE;
    }

    public boolean isArray() {
        return kind == Kind.NUMBERS;
    }

    /** Returns how many numbers a value has, or how many indices its entries can have. */
    public int length() {
        return transform instanceof Transform.Entries entries ? entries.dimension() : numbers;
    }

    /** Returns the name of one of the column's numbers. */
    public String nameOf(int element) {
        return isArray() ? name + "[" + element + "]" : name;
    }

    public Column with(Transform other) {
        return new Column(name, kind, numbers, categories, pooledShare, minimum, maximum, other);
    }

    /**
     * Compares a value with the training rows. An array is out of range if one of its numbers is, and otherwise missing if one is.
     *
     * @param from where the column's values begin in the record
     */
    Status status(float[] record, int from) {
        if (kind.hasEntries()) {
            // Unseen keys come first, so the one in the middle shows whether most are unseen.
            int entries = (int) record[from];
            return entries == 0
                    ? Status.MISSING
                    : kind.hasKeys() && record[from + 1 + entries / 2 * 2] == 0 ? Status.UNSEEN : Status.KNOWN;
        }
        Status status = isCategory() && record[from] == UNSEEN ? Status.UNSEEN : Status.KNOWN;
        for (int j = 0; j < numbers; j++) {
            float x = record[from + j];
            if (!Float.isFinite(x)) {
                status = Status.MISSING;
            } else if (j < minimum.length && (x < minimum[j] || x > maximum[j])) {
                return Status.OUT_OF_RANGE;
            }
        }
        return status;
    }
}
