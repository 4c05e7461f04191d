/**
 * The way from the user's files to an agent's examples: reading ({@code reading}, {@code text}), the first look ({@code init}), the split
 * ({@code split}), and the three kinds of examples ({@code table}, {@code image}, and {@code arrow} for Python workers). No code here computes a model.
 *
 * <p>This area is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.data;

import org.jspecify.annotations.NullMarked;
