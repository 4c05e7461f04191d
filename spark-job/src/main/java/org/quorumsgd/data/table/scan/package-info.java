/**
 * The statistics pass: counts, the sample, vocabularies, and the detection of codes.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.data.table.scan;

import org.jspecify.annotations.NullMarked;
