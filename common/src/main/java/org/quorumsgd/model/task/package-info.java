/**
 * What a model predicts: its labels, their scaling, the loss and its link function, the names of the outputs and the metrics.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.model.task;

import org.jspecify.annotations.NullMarked;
