package org.quorumsgd.store;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.apache.hadoop.util.Progressable;

/** This machine's files under {@code s3a:///...}, which tells which were begun. */
public final class StoredObjects extends RawLocalFileSystem {
    static final List<String> CREATED = new CopyOnWriteArrayList<>();

    @Override
    public URI getUri() {
        return URI.create("s3a:///");
    }

    @Override
    public String getScheme() {
        return "s3a";
    }

    @Override
    public FSDataOutputStream create(
            Path file, boolean overwrite, int bufferSize, short replication, long blockSize, Progressable progress)
            throws IOException {
        CREATED.add(file.getName());
        return super.create(file, overwrite, bufferSize, replication, blockSize, progress);
    }
}
