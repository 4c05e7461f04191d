package org.quorumsgd.model.features;

import java.io.Serializable;
import java.util.List;

/** A column that is computed from others when a row becomes a record. Users neither supply it nor see it in reports. */
public sealed interface Derived extends Serializable permits ShiftedNumber, Code, Day, Cell, LabelStatistics {
    /** Returns its description and transform. */
    Column column();

    /** Returns the columns that it is computed from, as indices into {@link Preprocessing#allColumns}. They all precede it. */
    List<Integer> sources();

    /** Returns which number of its first source it is computed from. */
    default int element() {
        return 0;
    }
}
