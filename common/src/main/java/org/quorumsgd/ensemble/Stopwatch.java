package org.quorumsgd.ensemble;

import java.util.function.Supplier;

/** Times a part of a round for a caller, because a loop itself never reads a clock. */
public interface Stopwatch {
    /** A stopwatch that only does the work. */
    Stopwatch NONE = Supplier::get;

    /** Does the work and returns its result. */
    <T> T time(Supplier<T> work);
}
