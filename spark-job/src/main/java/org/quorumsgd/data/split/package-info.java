/**
 * Fits the split rule to a table, and assigns its rows to training, validation and test.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.data.split;

import org.jspecify.annotations.NullMarked;
