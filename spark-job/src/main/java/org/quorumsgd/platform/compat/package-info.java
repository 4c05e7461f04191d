/**
 * What Spark 3.5 and Spark 4 do differently. {@code SparkLine} and {@code SparkWeb} exist twice, with the same methods: in
 * spark-job/spark-3.5 and in spark-job/spark-4.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.platform.compat;

import org.jspecify.annotations.NullMarked;
