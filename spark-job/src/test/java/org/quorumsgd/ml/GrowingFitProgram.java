package org.quorumsgd.ml;

import java.util.List;
import org.apache.spark.sql.SparkSession;
import org.quorumsgd.preflight.ClusterSize;

/** A user's program whose session starts with one executor, may grow to four, and ends once it has shrunk again. */
public final class GrowingFitProgram {
    private GrowingFitProgram() {}

    /** Takes the output directory. */
    public static void main(String[] arguments) throws InterruptedException {
        SparkSession spark = SparkSession.builder()
                .master("local-cluster[4,1,1024]")
                .config("spark.ui.enabled", false)
                .config("spark.executor.cores", 1)
                .config("spark.dynamicAllocation.enabled", true)
                .config("spark.dynamicAllocation.shuffleTracking.enabled", true)
                .config("spark.dynamicAllocation.initialExecutors", 1)
                .config("spark.dynamicAllocation.maxExecutors", 4)
                .config("spark.dynamicAllocation.executorIdleTimeout", "15s")
                // Waiting tasks must not be what makes the session grow.
                .config("spark.dynamicAllocation.schedulerBacklogTimeout", "60s")
                .getOrCreate();
        fit(spark, arguments[0]);
        System.out.println("fitted");
        while (!ClusterSize.running(spark.sparkContext()).isEmpty()) {
            Thread.sleep(100);
        }
        spark.stop();

        SparkSession fixed = SparkSession.builder()
                .master("local[4]")
                .config("spark.ui.enabled", false)
                .getOrCreate();
        fit(fixed, arguments[0]);
        fixed.stop();
    }

    private static void fit(SparkSession spark, String output) {
        new QuorumClassifier()
                .option("model.preset", "table")
                .option("model.hidden", List.of(8))
                .option("output.dir", output)
                .fit(
                        spark.sql(
                                "SELECT array(sin(id), cos(3 * id)) features, double(sin(id) > cos(3 * id)) label FROM range(0, 220000, 1, 1)"));
    }
}
