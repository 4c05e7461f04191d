/**
 * Judges a model that is about to be delivered by its predictions, beside those of another model on the same rows.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.training.delivery;

import org.jspecify.annotations.NullMarked;
