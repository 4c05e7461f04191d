/**
 * Where a run's files are kept: a directory on any Hadoop file system.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.store;

import org.jspecify.annotations.NullMarked;
