package org.quorumsgd.store;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.apache.hadoop.util.Progressable;

/** This machine's files under {@code gs:///...}, a store without multipart uploads. It notes what is done, with the file's name. */
public final class WatchedStore extends RawLocalFileSystem {
    public static final List<String> EVENTS = new CopyOnWriteArrayList<>();

    /** Returns a configuration with this file system, and forgets all events. */
    public static Configuration installed() {
        EVENTS.clear();
        Configuration hadoop = new Configuration();
        hadoop.set("fs.gs.impl", WatchedStore.class.getName());
        hadoop.setBoolean("fs.gs.impl.disable.cache", true);
        return hadoop;
    }

    @Override
    public URI getUri() {
        return URI.create("gs:///");
    }

    @Override
    public String getScheme() {
        return "gs";
    }

    @Override
    public FSDataInputStream open(Path file, int bufferSize) throws IOException {
        EVENTS.add("open " + file.getName());
        return super.open(file, bufferSize);
    }

    /** A real store shows the object once its stream is closed. */
    @Override
    public FSDataOutputStream create(
            Path file, boolean overwrite, int bufferSize, short replication, long blockSize, Progressable progress)
            throws IOException {
        EVENTS.add("create " + file.getName());
        OutputStream content = super.create(file, overwrite, bufferSize, replication, blockSize, progress);
        return new FSDataOutputStream(
                new FilterOutputStream(content) {
                    @Override
                    public void write(byte[] bytes, int offset, int length) throws IOException {
                        out.write(bytes, offset, length);
                    }

                    @Override
                    public void close() throws IOException {
                        EVENTS.add("close " + file.getName());
                        super.close();
                    }
                },
                null);
    }
}
