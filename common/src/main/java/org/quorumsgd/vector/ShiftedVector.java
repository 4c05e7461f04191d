package org.quorumsgd.vector;

import java.io.Serializable;
import java.lang.ref.WeakReference;
import org.jspecify.annotations.Nullable;

/** A vector with a few neighbouring values shifted. It copies nothing, so a large one stays where it lies. */
public final class ShiftedVector implements StoredVector, Serializable {
    private static final long serialVersionUID = 1L;

    private final Vector base;
    private final int begin;
    private final float[] shifts;
    private transient @Nullable WeakReference<float[]> fetched;

    private ShiftedVector(Vector base, int begin, float[] shifts) {
        this.base = base;
        this.begin = begin;
        this.shifts = shifts.clone();
    }

    /** Returns the vector with the shifts added from {@code begin} on. It is on the heap unless the base is stored. */
    public static Vector of(Vector base, int begin, float[] shifts) {
        Vector shifted = new ShiftedVector(base, begin, shifts);
        return base instanceof StoredVector ? shifted : shifted.copy();
    }

    @Override
    public int length() {
        return base.length();
    }

    /** The members of an ensemble are loaded again for each batch. */
    @Override
    public float[] hostValues() {
        float[] values = fetched == null ? null : fetched.get();
        if (values == null) {
            values = copy().hostValues();
            fetched = new WeakReference<>(values);
        }
        return values;
    }

    @Override
    public float[] slice(int slice) {
        float[] values = Slices.of(base, slice);
        for (int i = 0; i < shifts.length; i++) {
            if ((begin + i) / Slices.LENGTH == slice) {
                values[(begin + i) % Slices.LENGTH] += shifts[i];
            }
        }
        return values;
    }
}
