/**
 * What a model is, on any backend and without Spark: its inputs ({@code features}), layers ({@code network}), labels and losses ({@code task}), its
 * objective on minibatches ({@code learning}), and how it is judged ({@code metric}, {@code evaluation}).
 *
 * <p>This area is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.model;

import org.jspecify.annotations.NullMarked;
