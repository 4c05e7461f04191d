/** Files on any Hadoop file system: patterns, archives, lake tables and fingerprints. */
@NullMarked
package org.quorumsgd.data.io;

import org.jspecify.annotations.NullMarked;
