/**
 * Fits the task and the preprocessing to the statistics, and compares them with an earlier model.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.data.table.fit;

import org.jspecify.annotations.NullMarked;
