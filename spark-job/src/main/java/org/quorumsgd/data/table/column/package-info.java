/**
 * The kinds of column, and the coding of a row as a record.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.data.table.column;

import org.jspecify.annotations.NullMarked;
