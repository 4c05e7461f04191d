package org.quorumsgd.model.task;

/** The labels of a row as a table holds them. The {@link Task} decides how they are read. */
public interface RawLabels {
    /** Returns a label as a number, or NaN if it is none. */
    double number(int label);

    /** Returns the index of a label's class, or -1 if it has none. */
    int classIndex(int label);
}
