package org.quorumsgd.vector;

/**
 * The arithmetic of one step of Adam, for a gradient g, its mean v, the mean s of its squares and the position x:
 *
 * <pre>
 *   v = (1 - b1) g + b1 v,   s = (1 - b2) g^2 + b2 s,   x = x + factor v / (sqrt(s) + epsilon)
 * </pre>
 *
 * @param factor negative for a descent
 */
public record AdamUpdate(double beta1, double beta2, float factor, float epsilon) {
    private static final int BLOCK = 2048;

    /** Updates vectors on the heap in one pass over the given coordinates, and others as a whole. Both ways give the same bits. */
    public void apply(Vector position, Vector mean, Vector squares, Vector gradient, Ranges ranges) {
        if (position instanceof HeapVector x && mean instanceof HeapVector && squares instanceof HeapVector) {
            for (int range = 0; range < ranges.count(); range++) {
                apply(
                        x.hostValues(),
                        x.sameLength(mean),
                        x.sameLength(squares),
                        x.sameLength(gradient),
                        ranges.begin(range),
                        ranges.end(range));
            }
            return;
        }
        mean.axpby((float) (1 - beta1), gradient, (float) beta1);
        squares.addSquares((float) (1 - beta2), gradient, (float) beta2);
        position.addOverRoots(factor, mean, squares, epsilon);
    }

    /** The compiler vectorizes only short loops, so there are three of them for each block that fits the first-level cache. */
    private void apply(float[] x, float[] v, float[] s, float[] g, int begin, int end) {
        for (int from = begin, to; from < end; from = to) {
            to = from + Math.min(BLOCK, end - from);
            HeapVector.axpby((float) (1 - beta1), g, (float) beta1, v, from, to);
            HeapVector.addSquares((float) (1 - beta2), g, (float) beta2, s, from, to);
            HeapVector.addOverRoots(factor, v, s, epsilon, x, from, to);
        }
    }
}
