/**
 * Where results are kept: the directories of runs and batches with their one writer, checkpoints and tables, on any Hadoop file system, and the
 * copy that MLflow gets ({@code mlflow}). The formats themselves are in {@code org.quorumsgd.run}.
 *
 * <p>This area is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.store;

import org.jspecify.annotations.NullMarked;
