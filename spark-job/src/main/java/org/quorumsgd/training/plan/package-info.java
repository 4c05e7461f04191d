/**
 * Decides the settings of a run, with their reasons, before it begins. {@link org.quorumsgd.training.plan.Planner} is the entry.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.training.plan;

import org.jspecify.annotations.NullMarked;
