/**
 * What {@code init} finds out about a table from a sample: the task, useless columns, the split and leaks.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.data.init;

import org.jspecify.annotations.NullMarked;
