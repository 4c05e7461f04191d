/**
 * Applies a table model to rows and explains its predictions, without Spark and without native code.
 *
 * <p>{@code TableModel}, {@code Prediction} and {@code Contributions} are public API. The rest of this package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.predict;

import org.jspecify.annotations.NullMarked;
