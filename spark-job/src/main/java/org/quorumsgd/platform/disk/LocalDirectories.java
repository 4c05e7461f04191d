package org.quorumsgd.platform.disk;

import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.apache.commons.lang3.reflect.MethodUtils;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkEnv;
import org.apache.spark.util.Utils$;

/** The directories on Spark's local disks, which it deletes when the JVM exits. */
public final class LocalDirectories {
    private LocalDirectories() {}

    /** Returns them all. */
    public static List<Path> all() {
        SparkEnv spark = SparkEnv.get();
        SparkConf conf = spark == null ? new SparkConf() : spark.conf();
        try { // The type of the parameter differs between Spark 4.0 and 4.1.
            String[] names = (String[]) MethodUtils.invokeMethod(Utils$.MODULE$, "getOrCreateLocalRootDirs", conf);
            return Stream.of(names).map(name -> Path.of(name).toAbsolutePath()).toList();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Spark does not name its local directories", e);
        }
    }

    /** Returns the one with the most room. */
    public static Path emptiest() {
        return Collections.max(
                all(), Comparator.comparingLong(each -> each.toFile().getUsableSpace()));
    }

    /** Returns the one on the largest disk, which unlike the emptiest stays the same. */
    public static Path largest() {
        return Collections.max(
                all(), Comparator.comparingLong(each -> each.toFile().getTotalSpace()));
    }

    /** Returns where a file waits for its upload. Without a running Spark, its settings may name the disks of other machines. */
    public static Path forUpload() {
        return SparkEnv.get() == null ? Path.of(System.getProperty("java.io.tmpdir")) : emptiest();
    }
}
