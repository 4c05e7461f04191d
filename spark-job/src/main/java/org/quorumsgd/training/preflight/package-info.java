/**
 * Whether a run fits what Spark grants it, told before any work.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.training.preflight;

import org.jspecify.annotations.NullMarked;
