package org.quorumsgd.compress;

import java.nio.ByteBuffer;

/** How numbers are written into a message; each is rounded to the nearest that can be, ties to even. */
public enum Quantizer {
    FLOAT32 {
        @Override
        int bytes(int count) {
            return Float.BYTES * count;
        }

        @Override
        void write(float[] values, ByteBuffer out) {
            for (float value : values) {
                out.putFloat(value);
            }
        }

        @Override
        void read(ByteBuffer in, float[] values) {
            for (int j = 0; j < values.length; j++) {
                values[j] = in.getFloat();
            }
        }
    },

    /** The upper half of a float: wrong by at most 2^-8 of the number. */
    BFLOAT16 {
        @Override
        int bytes(int count) {
            return Short.BYTES * count;
        }

        @Override
        void write(float[] values, ByteBuffer out) {
            for (float value : values) {
                int bits = Float.floatToIntBits(value);
                out.putShort((short) ((bits + 0x7FFF + ((bits >> 16) & 1)) >> 16));
            }
        }

        @Override
        void read(ByteBuffer in, float[] values) {
            for (int j = 0; j < values.length; j++) {
                values[j] = Float.intBitsToFloat(in.getShort() << 16);
            }
        }
    },

    /** -127 to 127 steps, one size of step for 256 numbers: wrong by at most 1/254 of the largest of these. */
    INT8 {
        private static final int BLOCK = 256;

        @Override
        int bytes(int count) {
            return count + Float.BYTES * ((count + BLOCK - 1) / BLOCK);
        }

        @Override
        void write(float[] values, ByteBuffer out) {
            for (int begin = 0; begin < values.length; begin += BLOCK) {
                int end = Math.min(values.length, begin + BLOCK);
                int largest = 0;
                for (int j = begin; j < end; j++) {
                    largest = Math.max(largest, TopK.size(values[j]));
                }
                // A smaller step would be so coarsely rounded that 127 of them fall short.
                float step = Math.max(Float.MIN_NORMAL, Float.intBitsToFloat(largest) / Byte.MAX_VALUE);
                out.putFloat(step);
                for (int j = begin; j < end; j++) {
                    out.put((byte) Math.rint(values[j] / step));
                }
            }
        }

        @Override
        void read(ByteBuffer in, float[] values) {
            for (int begin = 0; begin < values.length; begin += BLOCK) {
                float step = in.getFloat();
                for (int j = begin; j < Math.min(values.length, begin + BLOCK); j++) {
                    values[j] = step * in.get();
                }
            }
        }
    };

    abstract int bytes(int count);

    abstract void write(float[] values, ByteBuffer out);

    abstract void read(ByteBuffer in, float[] values);
}
