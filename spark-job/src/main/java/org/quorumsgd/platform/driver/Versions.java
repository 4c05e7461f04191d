package org.quorumsgd.platform.driver;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/** What this build is made of, as Maven wrote it into the jar. */
public final class Versions {
    private static final Properties BUILD = read();

    private Versions() {}

    public static String quorum() {
        return BUILD.getProperty("quorum", "unknown");
    }

    /** The version-control commit, or null when the jar was built outside of a repository. */
    public static @Nullable String commit() {
        String commit = BUILD.getProperty("commit", "");
        return commit.isEmpty() || commit.startsWith("$") ? null : commit;
    }

    public static Map<String, String> components() {
        Map<String, String> versions = new LinkedHashMap<>();
        versions.put("quorum", quorum());
        versions.put("spark", org.apache.spark.package$.MODULE$.SPARK_VERSION());
        for (String library : List.of("deeplearning4j", "openblas", "libtorch")) {
            String version = BUILD.getProperty(library, "$");
            if (!version.startsWith("$")) { // as it stands in the sources
                versions.put(library, version);
            }
        }
        versions.put("java", System.getProperty("java.version"));
        versions.put("scala", scala.util.Properties.versionNumberString());
        return versions;
    }

    private static Properties read() {
        Properties properties = new Properties();
        try (InputStream in = Versions.class.getResourceAsStream("build.properties")) {
            if (in != null) {
                properties.load(in);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return properties;
    }
}
