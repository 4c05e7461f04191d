package org.quorumsgd.values;

/** What the values of a column mean, whichever of Spark's types holds them. */
public enum ColumnType {
    NUMBER,
    BOOLEAN,
    DATE,
    TIMESTAMP,
    TEXT,
    /** Arrays, vectors and all other types, which are passed on as they are. */
    OTHER
}
