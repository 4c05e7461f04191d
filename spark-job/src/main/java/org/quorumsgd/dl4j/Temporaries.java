package org.quorumsgd.dl4j;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.nd4j.linalg.api.memory.Deallocatable;
import org.nd4j.linalg.api.memory.deallocation.DeallocatorService;
import org.nd4j.linalg.factory.Nd4j;

/**
 * Keeps the arrays that ND4J makes during some work until that is done. ND4J frees an array once Java no longer refers to it, also
 * while a native operator reads it, as the axes of each addition of biases: a garbage collection at that moment crashes the JVM.
 */
final class Temporaries extends DeallocatorService {
    private static final ThreadLocal<List<Deallocatable>> KEPT = new ThreadLocal<>();

    private final DeallocatorService replaced = Nd4j.getDeallocatorService();

    private Temporaries() {}

    /** Lets ND4J tell this class of every array that it makes. */
    static void install() {
        try {
            Field service = Nd4j.class.getDeclaredField("deallocatorService");
            service.setAccessible(true);
            synchronized (Nd4j.class) {
                service.set(null, new Temporaries());
            }
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Not the ND4J of Deeplearning4j 1.0.0-M2.1", e);
        }
    }

    /** Those of this thread. */
    static <R> R keptFor(Supplier<R> work) {
        if (KEPT.get() != null) {
            return work.get();
        }
        KEPT.set(new ArrayList<>());
        try {
            return work.get();
        } finally {
            KEPT.remove();
        }
    }

    static void keptDuring(Runnable work) {
        keptFor(() -> {
            work.run();
            return true;
        });
    }

    @Override
    public void pickObject(Deallocatable made) {
        List<Deallocatable> kept = KEPT.get();
        if (kept != null) {
            kept.add(made);
        }
        replaced.pickObject(made);
    }

    @Override
    public long nextValue() {
        return replaced.nextValue();
    }
}
