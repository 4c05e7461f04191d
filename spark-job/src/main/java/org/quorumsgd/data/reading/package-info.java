/**
 * Reads files and catalog tables as typed DataFrames, and records how, so that new data is read in the same way.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.data.reading;

import org.jspecify.annotations.NullMarked;
