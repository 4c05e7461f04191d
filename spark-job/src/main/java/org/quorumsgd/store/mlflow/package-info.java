/**
 * Finished runs told to experiment trackers, from their directories.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.store.mlflow;

import org.jspecify.annotations.NullMarked;
