package org.quorumsgd.engine;

import org.apache.hadoop.conf.Configuration;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkEnv;
import org.apache.spark.deploy.SparkHadoopUtil;
import org.jspecify.annotations.Nullable;

/** Hadoop's settings where a task runs, those of the submission (spark.hadoop.*) among them. */
public final class TaskHadoop {
    private static @Nullable SparkConf read;
    private static Configuration configuration = new Configuration(false);

    private TaskHadoop() {}

    /** Not {@code SparkHadoopUtil.conf()}: in an executor that knows system properties only. Put together once an application. */
    public static synchronized Configuration configuration() {
        SparkConf submitted = SparkEnv.get().conf();
        if (submitted != read) {
            configuration = SparkHadoopUtil.get().newConfiguration(submitted);
            read = submitted;
        }
        return configuration;
    }
}
