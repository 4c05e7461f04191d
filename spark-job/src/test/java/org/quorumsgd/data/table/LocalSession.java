package org.quorumsgd.data.table;

import org.apache.spark.sql.SparkSession;

/** Opens the session in which tests read tables. */
public final class LocalSession {
    private LocalSession() {}

    public static SparkSession open() {
        return SparkSession.builder()
                .master("local[2]")
                .config("spark.ui.enabled", "false")
                .config("spark.driver.host", "127.0.0.1")
                .config("spark.driver.bindAddress", "127.0.0.1")
                .config("spark.sql.shuffle.partitions", "3")
                .config("spark.sql.session.timeZone", "UTC")
                .config("spark.sql.ansi.enabled", "false")
                .getOrCreate();
    }
}
