package org.quorumsgd.data.reading;

import org.apache.spark.rdd.RDD;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RuntimeConfig;
import org.apache.spark.sql.catalyst.InternalRow;

/** Lets Spark interpret the projections of a wide table, because the JVM takes far longer to compile their generated code than that saves. */
public final class WideTables {
    private static final int MOST_COMPILED_COLUMNS = 500;
    private static final String PROJECTIONS = "spark.sql.codegen.factoryMode";

    private WideTables() {}

    /** Returns the rows of a query over a table with so many columns. Its session's settings are as before afterwards. */
    public static RDD<InternalRow> computed(Dataset<Row> query, int columns) {
        if (columns <= MOST_COMPILED_COLUMNS) {
            return query.queryExecution().toRdd();
        }
        query.queryExecution().executedPlan().execute(); // Earlier stages are planned and run with generated code.
        synchronized (WideTables.class) {
            RuntimeConfig settings = query.sparkSession().conf();
            String before = settings.get(PROJECTIONS, null);
            settings.set(PROJECTIONS, "NO_CODEGEN");
            try {
                return query.queryExecution().toRdd(); // It keeps the settings of this moment.
            } finally {
                if (before == null) {
                    settings.unset(PROJECTIONS);
                } else {
                    settings.set(PROJECTIONS, before);
                }
            }
        }
    }
}
