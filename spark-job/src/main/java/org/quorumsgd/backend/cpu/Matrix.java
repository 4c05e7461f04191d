package org.quorumsgd.backend.cpu;

/** A view of a matrix whose element (i, j) is {@code values[offset + i * rowStride + j * columnStride]}. */
@SuppressWarnings("ArrayRecordComponent") // no one compares views
record Matrix(float[] values, int offset, int rows, int columns, int rowStride, int columnStride) {

    /** Returns the view of a matrix that is stored row by row. */
    static Matrix of(float[] values, int offset, int rows, int columns) {
        return new Matrix(values, offset, rows, columns, columns, 1);
    }

    Matrix transposed() {
        return new Matrix(values, offset, columns, rows, columnStride, rowStride);
    }
}
