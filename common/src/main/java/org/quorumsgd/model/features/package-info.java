/**
 * The named inputs of a network, and the preprocessing that makes them from a table's columns.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.model.features;

import org.jspecify.annotations.NullMarked;
