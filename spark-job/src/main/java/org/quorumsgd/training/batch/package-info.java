/**
 * Several runs in one Spark context: their order, contests among them, results side by side, nights, notification.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.training.batch;

import org.jspecify.annotations.NullMarked;
