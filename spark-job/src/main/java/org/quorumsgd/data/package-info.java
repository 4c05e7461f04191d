/**
 * The examples that an agent holds and the minibatches that it draws from them. This package knows neither Spark nor a backend.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.data;

import org.jspecify.annotations.NullMarked;
