package org.quorumsgd.model.features;

import java.text.Normalizer;
import java.util.stream.IntStream;

/**
 * Turns free text into a sparse vector by the hashing trick (Weinberger et al. 2009).
 * A word's index is the 32-bit FNV-1a hash of its lower-case code points, shifted right by 8 bits, modulo the dimension.
 * Each of a text's n words has the value 1 / sqrt(n).
 */
public final class HashedWords {
    private static final int FNV_BASIS = 0x811c9dc5;
    private static final int FNV_PRIME = 0x01000193;

    private HashedWords() {}

    /** What a character is to a word. */
    private enum Role {
        LETTER,
        MARK,
        UNSPACED,
        IGNORED,
        SEPARATOR
    }

    /**
     * Returns the index of each word of the text's NFKC form. A word is a run of letters, digits and combining marks. Where blanks do not separate
     * words, each character with its marks is one, and so is each pair of neighbours. {@code quorum_serving.py} does the same.
     */
    public static int[] inAnyScript(String text, int dimension) {
        IntStream.Builder hashes = IntStream.builder();
        Role open = Role.SEPARATOR;
        int word = FNV_BASIS;
        int pair = FNV_BASIS;
        boolean paired = false;
        for (int point : (Normalizer.normalize(text, Normalizer.Form.NFKC) + " ")
                .codePoints()
                .toArray()) {
            Role role = role(point);
            if (role == Role.IGNORED) {
                continue;
            }
            if (role != Role.MARK && (role != Role.LETTER || open != Role.LETTER)) {
                if (open != Role.SEPARATOR) {
                    hashes.add(word);
                }
                if (paired) {
                    hashes.add(pair);
                }
                paired = open == Role.UNSPACED && role == Role.UNSPACED;
                pair = word;
                word = FNV_BASIS;
                open = role;
            }
            word = (word ^ Character.toLowerCase(point)) * FNV_PRIME;
            pair = (pair ^ point) * FNV_PRIME;
        }
        return hashes.build().map(hash -> (hash >>> 8) % dimension).toArray();
    }

    /** Blocks decide before categories do, and unassigned characters are letters, so that the version of Unicode hardly matters. */
    private static Role role(int point) {
        if (point == 0xad || within(point, 0x200c, 0x200d) || within(point, 0xfe00, 0xfe0f) || point >= 0xe0000) {
            return Role.IGNORED;
        }
        if (point > 0xffff || within(point, 0x2600, 0x27bf)) {
            return isUnspaced(point) ? Role.UNSPACED : Role.LETTER;
        }
        int type = Character.getType(point);
        if (within(point, 0x2000, 0x2bff) || within(point, 0x2e00, 0x2fff)) {
            return Role.SEPARATOR;
        }
        if (type == Character.NON_SPACING_MARK || type == Character.COMBINING_SPACING_MARK) {
            return Role.MARK;
        }
        if (Character.isLetterOrDigit(point) || type == Character.UNASSIGNED) {
            return isUnspaced(point) ? Role.UNSPACED : Role.LETTER;
        }
        return Role.SEPARATOR;
    }

    /** Returns whether a character is Thai, Lao, Tibetan, Burmese, Khmer, Chinese, Japanese, Yi, Korean or an emoji. */
    public static boolean isUnspaced(int point) {
        return within(point, 0xe00, 0x109f)
                || within(point, 0x1780, 0x17ff)
                || within(point, 0x2600, 0x27bf)
                || within(point, 0x3000, 0xa4cf)
                || within(point, 0xac00, 0xd7af)
                || within(point, 0xf900, 0xfaff)
                || within(point, 0xff66, 0xff9f)
                || point >= 0x1f000;
    }

    private static boolean within(int point, int first, int last) {
        return first <= point && point <= last;
    }

    /** Returns the index of each word in a model that does not split any script: a run of letters and digits that ends after an ideograph. */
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
