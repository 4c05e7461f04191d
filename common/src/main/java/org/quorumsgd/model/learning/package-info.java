/**
 * What examples and networks have in common, whatever the data and the backend: minibatches, the problem, its objective, evaluation.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.model.learning;

import org.jspecify.annotations.NullMarked;
