package org.quorumsgd.model.features;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.Serializable;
import java.util.List;
import java.util.Optional;

/**
 * What turns the values of one column into features. A feature goes to the dense input, to the sparse input {@link Preprocessing#LOOKUPS}
 * that all columns share, or to an input that the column has to itself. Infinite numbers count as missing.
 */
public sealed interface Transform extends Serializable {

    /** What an exporter must handle. A new transform adds a method, and no exporter compiles without it. */
    interface Visitor {
        void visit(Standardize scaling);

        void visit(OneHot oneHot);

        void visit(Bins binning);

        void visit(Lookup lookup);

        void visit(Offset scaling);

        void visit(Entries entries);
    }

    void accept(Visitor visitor);

    /** Returns how many features of the dense input it makes. */
    default int denseFeatures() {
        return 0;
    }

    /** Returns how many features of the shared sparse input it makes. */
    default int lookups() {
        return 0;
    }

    /** Returns how its features of the shared sparse input divide into groups, as the groups' sizes. */
    default List<Integer> lookupGroups() {
        return lookups() == 0 ? List.of() : List.of(lookups());
    }

    /** Writes the {@link SparseRows#chain links} of its features of the shared sparse input, which begin at {@code first}. */
    default void link(byte[] links, int first) {}

    /** Returns the input that the column has to itself, if any, under the given name. */
    default Optional<Input> ownInput(String name) {
        return Optional.empty();
    }

    /**
     * Writes the features of one row.
     *
     * @param from where the column's values begin in the record
     */
    void write(float[] record, int from, FeatureWriter to);

    /** Limits z = x / scale smoothly to the interval (-3, 3): z / sqrt(1 + (z / 3)^2) (Holzm&uuml;ller, Grinsztajn &amp; Steinwart 2024). */
    static float softClip(double x, double scale) {
        return (float) (x / Math.sqrt(scale * scale + x * x * (1.0 / 9)));
    }

    /**
     * Each number x becomes the dense feature (x - mean) / deviation, and a missing one becomes 0.
     *
     * @param mean of each number over the training rows that have it
     * @param deviation the population standard deviation, or 1 for a constant; 0 for a number that no training row has, whose feature is always 0
     */
    @SuppressWarnings("ArrayRecordComponent") // no one compares transforms
    record Standardize(float[] mean, float[] deviation) implements Transform {
        @Override
        public int denseFeatures() {
            return mean.length;
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.visit(this);
        }

        @Override
        public void write(float[] record, int from, FeatureWriter to) {
            for (int j = 0; j < mean.length; j++) {
                float x = record[from + j];
                to.dense(Float.isFinite(x) && deviation[j] != 0 ? (x - mean[j]) / deviation[j] : 0);
            }
        }
    }

    /** One-hot encodes a category as dense features. An unseen or missing one leaves them all 0. */
    record OneHot(int size) implements Transform {
        @Override
        public int denseFeatures() {
            return size;
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.visit(this);
        }

        @Override
        public void write(float[] record, int from, FeatureWriter to) {
            for (int c = 0; c < size; c++) {
                to.dense(record[from] == c ? 1 : 0);
            }
        }
    }

    /** Scales and bins the numbers or calendar parts of a column. Those that were constant in training are not among them. */
    record Bins(List<BinnedNumber> binned) implements Transform {
        public Bins {
            binned = List.copyOf(binned);
        }

        @Override
        public int denseFeatures() {
            return binned.size();
        }

        @Override
        public int lookups() {
            return binned.stream().mapToInt(BinnedNumber::lookups).sum();
        }

        @Override
        public List<Integer> lookupGroups() {
            return binned.stream()
                    .map(BinnedNumber::lookups)
                    .filter(size -> size > 0)
                    .toList();
        }

        @Override
        public void link(byte[] links, int first) {
            int next = first;
            for (BinnedNumber number : binned) {
                number.link(links, next);
                next += number.lookups();
            }
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.visit(this);
        }

        @Override
        public void write(float[] record, int from, FeatureWriter to) {
            int first = 0;
            for (int i = 0; i < binned.size(); i++) {
                BinnedNumber number = binned.get(i);
                number.write(number.part().of(record[from + number.index()]), first, to);
                first += number.lookups();
            }
        }
    }

    /**
     * Turns a category into an index: {@link #OTHER}, {@link #MISSING}, or {@link #FIRST} plus the category's own index.
     *
     * @param size the number of categories with an index of their own; any further ones count as rare
     * @param pooled whether training had rare categories; if not, an unseen one gives no index
     * @param gaps whether training had missing values; if not, a missing one gives no index
     * @param embedded whether the index is an input of its own, which a narrow embedding takes, or one of the shared lookups
     */
    record Lookup(int size, boolean pooled, boolean gaps, boolean embedded) implements Transform {
        public static final int OTHER = 0;
        public static final int MISSING = 1;
        public static final int FIRST = 2;

        @Override
        public int lookups() {
            return embedded ? 0 : FIRST + size;
        }

        @Override
        public Optional<Input> ownInput(String name) {
            return embedded ? Optional.of(new Input.Indices(name, FIRST + size)) : Optional.empty();
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.visit(this);
        }

        @Override
        public void write(float[] record, int from, FeatureWriter to) {
            int index = index(record[from]);
            if (index >= 0 && embedded) {
                to.own(index, 1);
            } else if (index >= 0) {
                to.lookup(index, 1);
            }
        }

        /** Returns the index of a record's value, or -1 if it has none. */
        int index(float value) {
            if (Float.isNaN(value)) {
                return gaps ? MISSING : -1;
            }
            return value >= 0 && value < size ? FIRST + (int) value : pooled ? OTHER : -1;
        }
    }

    /**
     * Makes no feature. The number (x - center) / scale is added to the network's outputs instead, or (ln x - center) / scale for an exposure.
     * Such a column is the last one.
     */
    record Offset(boolean logarithm, float center, float scale) implements Transform {
        /** Returns the offset, which is NaN if the value is missing or infinite. */
        public float of(float x) {
            return Float.isFinite(x) ? ((logarithm ? (float) StrictMath.log(x) : x) - center) / scale : Float.NaN;
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.visit(this);
        }

        @Override
        public void write(float[] record, int from, FeatureWriter to) {}
    }

    /**
     * Passes hashed words, keys or a sparse vector on to a sparse input. Each value x becomes {@code softClip(x / scale)}.
     *
     * @param anyScript whether a text is split by {@link HashedWords#inAnyScript}
     * @param shared whether they are among the shared lookups, and have no input of their own
     */
    record Entries(
            int dimension,
            float scale,
            boolean anyScript,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean shared) implements Transform {
        public Entries(int dimension, float scale, boolean anyScript) {
            this(dimension, scale, anyScript, false);
        }

        public Entries(int dimension, float scale) {
            this(dimension, scale, false);
        }

        /** Returns the index of each word of a text. */
        public int[] words(String text) {
            return anyScript ? HashedWords.inAnyScript(text, dimension) : HashedWords.indices(text, dimension);
        }

        @Override
        public Optional<Input> ownInput(String name) {
            return shared ? Optional.empty() : Optional.of(new Input.Sparse(name, dimension));
        }

        @Override
        public int lookups() {
            return shared ? dimension : 0;
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.visit(this);
        }

        @Override
        public void write(float[] record, int from, FeatureWriter to) {
            for (int entry = 0; entry < record[from]; entry++) {
                int index = (int) record[from + 1 + 2 * entry];
                float value = softClip(record[from + 2 + 2 * entry], scale);
                if (shared) {
                    to.lookup(index, value);
                } else {
                    to.own(index, value);
                }
            }
        }
    }
}
