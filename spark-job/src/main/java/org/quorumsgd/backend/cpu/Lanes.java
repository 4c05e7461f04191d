package org.quorumsgd.backend.cpu;

import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.VectorSpecies;

/**
 * Loads and stores the processor's widest vectors of floats. The casts tell the compiler their exact class. Without them it relies on a
 * profile that all users of vectors in the JVM share, and allocates an object for each vector once some other code uses another width.
 */
final class Lanes {
    private static final VectorSpecies<Float> SPECIES = FloatVector.SPECIES_PREFERRED;
    private static final Class<? extends FloatVector> TYPE =
            FloatVector.zero(SPECIES).getClass();

    /** The number of floats in a vector. */
    static final int L = SPECIES.length();

    private Lanes() {}

    static FloatVector load(float[] array, int at) {
        return TYPE.cast(FloatVector.fromArray(SPECIES, array, at));
    }

    static FloatVector all(float value) {
        return TYPE.cast(FloatVector.broadcast(SPECIES, value));
    }

    static void store(FloatVector vector, float[] array, int at) {
        TYPE.cast(vector).intoArray(array, at);
    }
}
