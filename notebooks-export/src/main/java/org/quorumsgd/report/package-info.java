/**
 * All that people read of finished runs, without Spark. This package compares runs and writes one HTML file that opens without a network. It reads run
 * directories only, through {@link org.quorumsgd.report.Directory}. Below it are the scripts that it shares with Spark's UI ({@code page}), figures
 * ({@code drawing}), files for other programs ({@code export}) and the comparison of nights ({@code nights}).
 *
 * <p>This area is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.report;

import org.jspecify.annotations.NullMarked;
