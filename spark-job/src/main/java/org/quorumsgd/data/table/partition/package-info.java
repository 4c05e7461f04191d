/**
 * Partitions the records among the agents' files, with their label statistics.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.data.table.partition;

import org.jspecify.annotations.NullMarked;
