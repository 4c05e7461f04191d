package org.quorumsgd.platform.compat;

import java.util.ArrayList;
import java.util.List;
import scala.collection.JavaConverters;

/** What Spark calls a Seq is another type in Scala 2.13 than in 2.12; these are both. */
public final class Seqs {
    private Seqs() {}

    public static <T> scala.collection.immutable.Seq<T> of(List<T> elements) {
        return JavaConverters.asScalaBuffer(elements).toList();
    }

    /** Returns a view of a Scala sequence. */
    public static <T> List<T> list(scala.collection.Seq<T> elements) {
        return JavaConverters.seqAsJavaList(elements);
    }

    public static <T> scala.collection.immutable.Seq<T> concat(
            scala.collection.Seq<T> first, scala.collection.Seq<T> second) {
        List<T> both = new ArrayList<>(list(first));
        both.addAll(list(second));
        return of(both);
    }

    /** As a row holds an array; not copied. */
    public static scala.collection.Seq<Object> wrapping(float[] numbers) {
        return scala.Predef.wrapFloatArray(numbers);
    }
}
