/**
 * The plan of a table's settings, the roles and features that it selects, and the hash of a row.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.data.table.select;

import org.jspecify.annotations.NullMarked;
