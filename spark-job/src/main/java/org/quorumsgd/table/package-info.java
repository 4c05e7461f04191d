/**
 * Tables by Spark SQL: what there is to learn in them, and the dealing of their rows to agents.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.table;

import org.jspecify.annotations.NullMarked;
