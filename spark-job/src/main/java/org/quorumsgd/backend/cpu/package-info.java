/**
 * The backend in plain Java, which computes the table preset with the same bits on every processor.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.backend.cpu;

import org.jspecify.annotations.NullMarked;
