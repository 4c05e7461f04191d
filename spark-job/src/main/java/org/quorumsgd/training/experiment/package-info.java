/**
 * A configuration put together: algorithm, schedules, topology, data and model, and what theory says of them.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.training.experiment;

import org.jspecify.annotations.NullMarked;
