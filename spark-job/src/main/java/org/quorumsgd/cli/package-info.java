/**
 * The commands, their options, and the main class.
 *
 * <p>This package is internal, except for {@code Quorum} (docs/api.md).
 */
@NullMarked
package org.quorumsgd.cli;

import org.jspecify.annotations.NullMarked;
