/**
 * Models from their plan to their files and back: model families, saving, loading and the MLflow model.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.backend.saved;

import org.jspecify.annotations.NullMarked;
