package org.quorumsgd.platform.driver;

import com.github.luben.zstd.util.Native;
import com.sun.security.auth.module.UnixSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.hadoop.security.UserGroupInformation;
import org.apache.hadoop.util.VersionInfo;
import org.apache.hadoop.util.VersionUtil;
import org.quorumsgd.platform.compat.SparkLine;

/** What this process stands on: its Java, its Spark, its account and its temporary directory. */
public final class Platform {
    /** From this one on, Hadoop before {@link #HADOOP_FOR_NEW_JAVA} cannot find out who its user is. */
    private static final int NEW_JAVA = 23;

    private static final String HADOOP_FOR_NEW_JAVA = "3.4.3";
    private static final String UNKNOWN = "?";
    private static final String CACHE = "org.bytedeco.javacpp.cachedir";
    private static final String SNAPPY = "org.xerial.snappy.tempdir";

    private Platform() {}

    /**
     * Gives the libraries what they would look for in vain; to be called before any of them is used.
     *
     * @return a line for each thing that only somebody else can put right: with it, commands would begin well and end in stack traces
     */
    public static List<String> prepare() throws IOException {
        List<String> problems = problems(
                Runtime.version().feature(),
                org.apache.spark.package$.MODULE$.SPARK_VERSION(),
                scala.util.Properties.versionNumberString(),
                VersionInfo.getVersion());
        if (problems.isEmpty()) {
            nameTheUser();
            placeCodecs(problems);
        }
        return problems;
    }

    static List<String> problems(int java, String spark, String scala, String hadoop) {
        List<String> problems = new ArrayList<>();
        if (java >= NEW_JAVA && VersionUtil.compareVersions(hadoop, HADOOP_FOR_NEW_JAVA) < 0) {
            problems.add("Invalid JAVA_HOME: " + System.getProperty("java.home") + " is Java " + java
                    + " (expected Java 17 or 21 for the Hadoop " + hadoop + " of this Spark)");
        }
        if (!spark.startsWith(SparkLine.SPARK + ".") || !scala.startsWith(SparkLine.SCALA + ".")) {
            problems.add("Invalid SPARK_HOME: Spark " + spark + " built for Scala " + scala + " (expected Spark "
                    + SparkLine.SPARK + " built for Scala " + SparkLine.SCALA
                    + " for this jar; Quorum has one for Spark 3.5 with Scala 2.12 and one for Spark 4)");
        }
        return problems;
    }

    /**
     * A container may run under a number that no account has. Java calls such a user and its home "?": Hadoop refuses the one, and
     * JavaCPP makes a folder of the other.
     */
    private static void nameTheUser() {
        if (System.getProperty("user.name", UNKNOWN).equals(UNKNOWN)) {
            String name = Objects.requireNonNullElseGet(
                    System.getenv("HADOOP_USER_NAME"), () -> "user" + new UnixSystem().getUid());
            System.setProperty("user.name", name);
            UserGroupInformation.setLoginUser(UserGroupInformation.createRemoteUser(name));
        }
        if (System.getProperty("user.home", UNKNOWN).equals(UNKNOWN)) {
            System.setProperty("user.home", "/nonexistent");
        }
    }

    /**
     * Snappy and Zstandard unpack their native libraries into the temporary directory. Where nothing there may be executed, they are
     * sent to where JavaCPP unpacks Deeplearning4j's.
     */
    private static void placeCodecs(List<String> problems) throws IOException {
        Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
        if (executes(temporary)) {
            return;
        }
        Path cache = Path.of(System.getProperty(CACHE, System.getProperty("user.home") + "/.javacpp/cache"));
        cache.toFile().mkdirs();
        if (!Files.isWritable(cache) || !executes(cache)) {
            problems.add("Invalid java.io.tmpdir: " + temporary
                    + " (expected a directory that allows executable files; " + cache + " does not allow them either)");
            return;
        }
        System.setProperty(SNAPPY, System.getProperty(SNAPPY, cache.toString()));
        Native.load(cache.toFile());
    }

    /** Whether the file system lets a program run from there. */
    static boolean executes(Path directory) throws IOException {
        Path probe = Files.createTempFile(
                directory,
                "quorum",
                ".so",
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        try {
            return Files.isExecutable(probe);
        } finally {
            Files.delete(probe);
        }
    }
}
