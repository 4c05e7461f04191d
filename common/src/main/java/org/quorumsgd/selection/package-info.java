/**
 * Model selection: which of the evaluated models a run delivers, and when it stops early.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.selection;

import org.jspecify.annotations.NullMarked;
