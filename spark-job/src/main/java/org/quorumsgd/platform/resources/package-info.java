/**
 * What Spark and the machines grant a run: executors, cores, memory and local disk.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.platform.resources;

import org.jspecify.annotations.NullMarked;
