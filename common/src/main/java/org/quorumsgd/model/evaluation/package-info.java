/**
 * The final evaluation of a delivered model: metrics, curves and permutation importance, from sums that each agent computes on its own rows.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.model.evaluation;

import org.jspecify.annotations.NullMarked;
