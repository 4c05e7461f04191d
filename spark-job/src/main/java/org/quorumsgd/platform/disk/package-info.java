/**
 * Vectors in reused files on Spark's local disk, which Python workers and Spark's transport read without the heap.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.platform.disk;

import org.jspecify.annotations.NullMarked;
