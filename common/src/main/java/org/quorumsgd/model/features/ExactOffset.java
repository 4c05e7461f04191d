package org.quorumsgd.model.features;

import java.util.Arrays;
import java.util.Optional;
import org.quorumsgd.model.task.Task;

/**
 * An offset in the label's unit that never passes through the network's floats. A row's <em>base</em>, its offset less the center, is subtracted
 * from its label and added to its predictions in double precision. The record ends with one more float: what rounding has taken from the offset.
 *
 * @param place where the rounded offset stands in a record
 */
public record ExactOffset(int place, double center) {
    /** Returns the offset of a model whose task {@link Task#subtractsOffset subtracts} it. */
    public static Optional<ExactOffset> of(Preprocessing preprocessing) {
        return preprocessing.task().subtractsOffset()
                ? preprocessing.offset().map(offset -> new ExactOffset(preprocessing.numbers() - 1, offset.center()))
                : Optional.empty();
    }

    /** Returns a copy of a record that ends with the remainder of its offset. */
    public static float[] withRemainder(float[] record, double offset) {
        float[] longer = Arrays.copyOf(record, record.length + 1);
        longer[record.length] = (float) (offset - (float) offset);
        return longer;
    }

    /** Returns 48 bits of the offset whose rounded value stands at this place. */
    public static double value(float[] record, int place) {
        return (double) record[place] + record[record.length - 1];
    }

    /** Returns the base of the record that begins at {@code from}. */
    public double base(float[] record, int from) {
        return base(value(record, from + place));
    }

    /** Returns the base of an offset, which is NaN if that is missing or infinite. */
    public double base(double offset) {
        return Double.isFinite(offset) ? offset - center : Double.NaN;
    }
}
