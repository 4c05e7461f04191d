/**
 * Parses the values of a table as people write them, for Spark and for any Java program.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.values;

import org.jspecify.annotations.NullMarked;
