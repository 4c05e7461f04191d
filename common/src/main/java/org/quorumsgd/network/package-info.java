/**
 * The description of a network as a graph of layers, from which shapes, parameters, initial values and memory estimates follow. It knows
 * no backend. This package is internal.
 */
@NullMarked
package org.quorumsgd.network;

import org.jspecify.annotations.NullMarked;
