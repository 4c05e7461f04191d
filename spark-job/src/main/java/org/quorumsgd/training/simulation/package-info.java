/**
 * Runs of simulations on a loss given by a formula.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.training.simulation;

import org.jspecify.annotations.NullMarked;
