/**
 * Rows of any Spark type in Arrow's stream format: their split, their partitioning among agents, and their files.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.data.arrow;

import org.jspecify.annotations.NullMarked;
