package org.quorumsgd.predict;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.quorumsgd.model.features.BinnedNumber;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.Derived;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.features.InputBatch;
import org.quorumsgd.model.features.LabelStatistics;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.features.RecordLayout;
import org.quorumsgd.model.features.SparseRows;
import org.quorumsgd.model.features.Transform;

/** The columns that get contributions, and what of a record and of a network's inputs comes from each. The elements of a short array are columns. */
final class SourceColumns {
    private static final int LONGEST_SPLIT = 256;

    /** The source of the statistics of a pair, which belong to no single one. */
    private static final int SHARED = -1;

    /** @param column its index among all columns, and {@code firstFeature} that of its first dense feature */
    record Pair(LabelStatistics statistics, int column, int firstFeature, List<Integer> sources) {}

    private final List<String> names = new ArrayList<>();
    private final List<Pair> pairs = new ArrayList<>();
    private final List<Column> all;
    private final RecordLayout layout;
    private final int given;

    /** The source of each of all columns, or that of its first element. */
    private final int[] ofColumn;

    private final int[] ofNumber;
    private final int[] ofDense;
    private final int[] ofLookup;

    /** @param elementNames the names that elements such as {@code features[3]} had before they were assembled */
    SourceColumns(Preprocessing preprocessing, Map<String, String> elementNames) {
        all = preprocessing.allColumns();
        layout = preprocessing.layout();
        given = preprocessing.columns().size();
        ofColumn = new int[all.size()];
        int feature = 0;
        for (int i = 0; i < all.size(); i++) {
            ofColumn[i] = i < given
                    ? addNames(i, elementNames)
                    : ofDerived(preprocessing.derived().get(i - given), i, feature);
            feature += all.get(i).transform().denseFeatures();
        }
        ofNumber = IntStream.range(0, all.size())
                .flatMap(i -> IntStream.range(0, all.get(i).numbers()).map(j -> of(i, j)))
                .toArray();
        ofDense = ofFeatures(Transform::denseFeatures, number -> 1);
        ofLookup = ofFeatures(Transform::lookups, BinnedNumber::lookups);
    }

    private boolean isSplit(int column) {
        return column < given && all.get(column).isArray() && all.get(column).numbers() <= LONGEST_SPLIT;
    }

    private int of(int column, int element) {
        return ofColumn[column] + (isSplit(column) ? element : 0);
    }

    private int addNames(int index, Map<String, String> elementNames) {
        int first = names.size();
        Column column = all.get(index);
        for (int j = 0; j < (isSplit(index) ? column.numbers() : 1); j++) {
            names.add(isSplit(index) ? elementNames.getOrDefault(column.nameOf(j), column.nameOf(j)) : column.name());
        }
        return first;
    }

    private int ofDerived(Derived derived, int column, int firstFeature) {
        if (derived instanceof LabelStatistics pair && pair.sources().size() > 1) {
            pairs.add(new Pair(
                    pair,
                    column,
                    firstFeature,
                    pair.sources().stream().map(source -> ofColumn[source]).toList()));
            return SHARED;
        }
        return of(derived.sources().get(0), derived.element());
    }

    private int[] ofFeatures(ToIntFunction<Transform> ofTransform, ToIntFunction<BinnedNumber> ofBinned) {
        IntStream.Builder sources = IntStream.builder();
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).transform() instanceof Transform.Bins bins) {
                for (BinnedNumber number : bins.binned()) {
                    Collections.nCopies(ofBinned.applyAsInt(number), of(i, number.index()))
                            .forEach(sources::add);
                }
            } else {
                Collections.nCopies(ofTransform.applyAsInt(all.get(i).transform()), ofColumn[i])
                        .forEach(sources::add);
            }
        }
        return sources.build().toArray();
    }

    List<String> names() {
        return Collections.unmodifiableList(names);
    }

    List<Pair> pairs() {
        return pairs;
    }

    /** Returns the source of the last column, which may be an offset. */
    int last() {
        return names.size() - 1;
    }

    /** Returns the sources in which two records differ. */
    BitSet differing(float[] one, float[] other) {
        BitSet sources = new BitSet();
        for (int j = 0; j < ofNumber.length; j++) {
            if (ofNumber[j] != SHARED && Float.compare(one[j], other[j]) != 0) {
                sources.set(ofNumber[j]);
            }
        }
        for (int i = 0; i < given; i++) {
            if (all.get(i).kind().hasEntries() && !Arrays.equals(entries(one, i), entries(other, i))) {
                sources.set(ofColumn[i]);
            }
        }
        return sources;
    }

    private float[] entries(float[] record, int column) {
        int begin = layout.begin(column, record, 0);
        return Arrays.copyOfRange(record, begin, begin + layout.length(column, record, begin));
    }

    /** Copies a source's values in the first part of a record. */
    void copy(int source, float[] from, float[] to) {
        for (int j = 0; j < ofNumber.length; j++) {
            if (ofNumber[j] == source) {
                to[j] = from[j];
            }
        }
    }

    /** Returns the inputs of one row with 0 for all that do not come from this source alone. */
    InputBatch only(int source, InputBatch row, List<Input> inputs) {
        InputBatch part = InputBatch.empty(inputs, 1);
        for (int j = 0; j < ofDense.length; j++) {
            part.dense()[j] = ofDense[j] == source ? row.dense()[j] : 0;
        }
        part.sparse().forEach((name, kept) -> {
            SparseRows entries = row.sparse(name);
            boolean isShared = name.equals(Preprocessing.LOOKUPS);
            boolean isOwn = !isShared
                    && IntStream.range(0, all.size())
                            .anyMatch(i -> ofColumn[i] == source
                                    && Preprocessing.ownInput(i).equals(name));
            for (int entry = 0; entry < entries.begin(1); entry++) {
                if (isShared ? ofLookup[entries.indices()[entry]] == source : isOwn) {
                    kept.add(entries.indices()[entry], entries.values()[entry]);
                }
            }
            kept.endRow();
        });
        return part;
    }
}
