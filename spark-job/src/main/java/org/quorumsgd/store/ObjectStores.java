package org.quorumsgd.store;

import java.util.Set;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;

/** The file systems where to put an object is one step and to rename it none. A file goes there through Spark's local directory. */
public final class ObjectStores {
    static final Set<String> SCHEMES = Set.of("s3a", "s3", "s3n", "gs", "oss", "cosn", "obs");

    private ObjectStores() {}

    /** Returns whether a path lies in one, without contacting it. */
    public static boolean contain(String path, Configuration hadoop) {
        String uri =
                path.contains(":/") ? path : FileSystem.getDefaultUri(hadoop).toString();
        return SCHEMES.contains(uri.split(":", 2)[0]);
    }
}
