package org.quorumsgd.features;

import java.util.stream.IntStream;

/**
 * Turns free text into a sparse vector by the hashing trick (Weinberger et al. 2009). A word is a run of letters and digits, in lower case;
 * an ideograph is a word by itself. Its index is the 32-bit FNV-1a hash of its code points, shifted right by 8 bits, modulo the dimension.
 * Each of a text's n words has the value 1 / sqrt(n).
 */
public final class HashedWords {
    private static final int FNV_BASIS = 0x811c9dc5;
    private static final int FNV_PRIME = 0x01000193;

    private HashedWords() {}

    /** Returns the index of each word, in the order of the text. */
    public static int[] indices(String text, int dimension) {
        IntStream.Builder indices = IntStream.builder();
        int hash = FNV_BASIS;
        boolean inWord = false;
        for (int point : (text + " ").codePoints().toArray()) {
            boolean letter = Character.isLetterOrDigit(point);
            if (letter) {
                hash = (hash ^ Character.toLowerCase(point)) * FNV_PRIME;
                inWord = true;
            }
            if (inWord && (!letter || Character.isIdeographic(point))) {
                indices.add((hash >>> 8) % dimension);
                hash = FNV_BASIS;
                inWord = false;
            }
        }
        return indices.build().toArray();
    }

    /** Returns the value of each word in a text of so many words. */
    public static float value(int words) {
        return (float) (1 / Math.sqrt(words));
    }
}
