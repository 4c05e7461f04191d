package org.quorumsgd.model;

import java.io.IOException;
import java.io.OutputStream;
import java.io.Serializable;
import org.quorumsgd.vector.Vector;

/** Writes a model as one file. It neither flushes nor closes the stream. */
@FunctionalInterface
public interface ModelWriter extends Serializable {
    /** The vectors of an ensemble hold those of its members one after another. */
    void write(OutputStream out, Vector parameters, Vector statistics) throws IOException;
}
