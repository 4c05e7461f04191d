/**
 * Files on any Hadoop file system: patterns, archives, lake tables and fingerprints.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.platform.io;

import org.jspecify.annotations.NullMarked;
