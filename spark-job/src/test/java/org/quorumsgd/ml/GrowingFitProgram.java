package org.quorumsgd.ml;

import java.io.File;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.apache.spark.SparkEnv;
import org.apache.spark.api.plugin.DriverPlugin;
import org.apache.spark.api.plugin.ExecutorPlugin;
import org.apache.spark.api.plugin.SparkPlugin;
import org.apache.spark.scheduler.SparkListener;
import org.apache.spark.scheduler.SparkListenerTaskStart;
import org.apache.spark.sql.SparkSession;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.platform.resources.ClusterSize;

/** A user's program whose session starts with one executor, may grow to four, and ends once it has shrunk again. */
public final class GrowingFitProgram {
    private static final String GROWN = "spark.test.grown";

    private GrowingFitProgram() {}

    /** Keeps a small fit from ending before the executors have started. */
    public static final class SlowUntilGrown implements SparkPlugin {
        @Override
        public @Nullable DriverPlugin driverPlugin() {
            return null;
        }

        @Override
        public ExecutorPlugin executorPlugin() {
            return new ExecutorPlugin() {
                @Override
                public void onTaskStart() {
                    if (!new File(SparkEnv.get().conf().get(GROWN)).exists()) {
                        LockSupport.parkNanos(500_000_000);
                    }
                }
            };
        }
    }

    /** Takes the output directory. */
    public static void main(String[] arguments) throws InterruptedException {
        File grown = new File(arguments[0] + "-grown");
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
                .config("spark.plugins", SlowUntilGrown.class.getName())
                .config(GROWN, grown.toString())
                .getOrCreate();
        spark.sparkContext().addSparkListener(new SparkListener() {
            @Override
            public void onTaskStart(SparkListenerTaskStart task) {
                if (ClusterSize.running(spark.sparkContext()).size() == 4) {
                    grown.mkdirs();
                }
            }
        });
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
