package org.quorumsgd.training.workload;

import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.quorumsgd.data.split.TableSplit;
import org.quorumsgd.run.TimeColumn;

/**
 * The rows of a table with the columns of {@link TableSplit#assigned}, and what a run uses of them.
 *
 * @param labels empty if a Python model has none
 */
public record AssignedRows(Dataset<Row> rows, List<String> labels, List<String> features, Optional<TimeColumn> time) {}
