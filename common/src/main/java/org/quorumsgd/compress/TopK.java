package org.quorumsgd.compress;

/** Finds the numbers of largest size in linear time, by radix selection. */
final class TopK {
    private TopK() {}

    /** Where the k largest stand, ascending; of equal ones the first. */
    static int[] indices(float[] values, int k) {
        int least = 0;
        int ties = k;
        for (int shift = 24; shift >= 0; shift -= Byte.SIZE) {
            int[] counts = new int[256];
            for (float value : values) {
                int digit = (size(value) ^ least) >> shift;
                if (digit < counts.length) {
                    counts[digit]++;
                }
            }
            int digit = counts.length - 1;
            for (; counts[digit] < ties; digit--) {
                ties -= counts[digit];
            }
            least |= digit << shift;
        }
        int[] indices = new int[k];
        for (int j = 0, found = 0; found < k; j++) {
            if (size(values[j]) > least || (size(values[j]) == least && ties-- > 0)) {
                indices[found++] = j;
            }
        }
        return indices;
    }

    /** The bits of |value|, which are in the order of the sizes. */
    static int size(float value) {
        return Float.floatToRawIntBits(value) & Integer.MAX_VALUE;
    }
}
