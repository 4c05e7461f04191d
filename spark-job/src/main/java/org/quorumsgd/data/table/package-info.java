/**
 * Tables by Spark SQL: what there is to learn in them, and the dealing of their rows to agents.
 *
 * <p>A table is read twice: for its statistics, and to partition it. Further scans draw the sample of
 * {@code train DATA}, detect types and lists, split by time or entity, count many duplicates, and find the classes that
 * only test rows have.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.data.table;

import org.jspecify.annotations.NullMarked;
