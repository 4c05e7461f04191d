/** Reads files and catalog tables as typed DataFrames, and records how, so that new data is read in the same way. */
@NullMarked
package org.quorumsgd.reading;

import org.jspecify.annotations.NullMarked;
