/**
 * What Quorum runs on, and nothing about training: the two lines of Spark ({@code compat}), what a cluster grants ({@code resources}), the local
 * disk ({@code disk}), Hadoop's file systems ({@code io}) and the driver's process ({@code driver}).
 *
 * <p>This area is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.platform;

import org.jspecify.annotations.NullMarked;
