/**
 * Quorum as a training master of Deeplearning4j's Spark module.
 *
 * <p>This package is internal, except for {@code QuorumTrainingMaster} (docs/api.md).
 */
@NullMarked
package org.quorumsgd.dl4j.spark;

import org.jspecify.annotations.NullMarked;
