/**
 * One training run inside a Spark context, from its plan to its last file.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.training.session;

import org.jspecify.annotations.NullMarked;
