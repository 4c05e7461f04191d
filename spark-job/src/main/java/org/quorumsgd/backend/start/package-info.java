/**
 * Warm starts: moves an earlier model's weights into a new network.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.backend.start;

import org.jspecify.annotations.NullMarked;
