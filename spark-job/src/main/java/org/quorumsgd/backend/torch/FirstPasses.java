package org.quorumsgd.backend.torch;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Lets batches of a shape that this process has not met yet through a network one at a time, all others side by side.
 *
 * <p>oneDNN chooses the kernels of a shape when it meets it, by sizes of caches that all threads of a process write while they choose
 * ({@code brg_blocking_t} in its {@code jit_brgemm_conv_utils.cpp}, mended in 3.13). Two that choose at once can get different kernels
 * for one shape; one of them then computes with the other's kernel on memory that was laid out for its own, which gives wrong gradients
 * or ends the process. What has been chosen is kept and shared.
 */
final class FirstPasses {
    /**
     * What goes through.
     *
     * @param network equal for networks that compute alike
     * @param direction there alone, or there and back
     * @param batch images
     */
    record Shape(Object network, Direction direction, int batch) {}

    enum Direction {
        FORWARD,
        GRADIENT
    }

    /** oneDNN keeps the 1,024 kernels that were used last; a pass through a preset takes less than 40. */
    private static final int KEPT = 24;

    private static final Object ONE_AT_A_TIME = new Object();
    private static final Map<Shape, Boolean> MET = new LinkedHashMap<>(2 * KEPT, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Shape, Boolean> eldest) {
            return size() > KEPT;
        }
    };

    private FirstPasses() {}

    /** Does a pass, alone if it is the first of its shape. */
    static <T> T alone(Shape shape, Supplier<T> pass) {
        if (!isMet(shape)) {
            synchronized (ONE_AT_A_TIME) {
                if (!isMet(shape)) {
                    T result = pass.get();
                    meet(shape);
                    return result;
                }
            }
        }
        return pass.get();
    }

    private static boolean isMet(Shape shape) {
        synchronized (MET) {
            return MET.get(shape) != null;
        }
    }

    private static void meet(Shape shape) {
        synchronized (MET) {
            MET.put(shape, true);
        }
    }
}
