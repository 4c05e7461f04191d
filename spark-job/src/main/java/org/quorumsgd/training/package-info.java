/**
 * A run from its settings to its last file, in this order: {@code workload} joins data and model, {@code experiment} adds the algorithm,
 * {@code preflight} checks the resources, {@code plan} chooses the rest, and {@code session} executes it. Above them are {@code simulation}, and the
 * sweeps and nights of {@code batch} with their checks in {@code gate} and {@code delivery}.
 *
 * <p>This area is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.training;

import org.jspecify.annotations.NullMarked;
