/**
 * Common networks as a fixed sequence of ND4J's operators on fixed arrays, with the bits of Deeplearning4j's own pass. Whatever adds
 * more than two numbers, or is no basic operation, is left to the operator that Deeplearning4j calls, on arrays of the same shape and order.
 *
 * <p>It exists because Deeplearning4j's layers allocate and recompute in every pass. The results differ only in signed zeros, and with NaN in pooling.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.dl4j.prepared;

import org.jspecify.annotations.NullMarked;
