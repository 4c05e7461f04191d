package org.quorumsgd.store;

import java.io.IOException;
import java.net.URI;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileUtil;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.util.Progressable;
import org.jspecify.annotations.Nullable;

/**
 * Local files under any scheme, where the n-th change fails: once, or from then on, as if the process had died. Directories are deleted
 * file by file; under {@code s3a} they are also renamed file by file, each by a copy and a deletion.
 */
public final class HaltingFileSystem extends RawLocalFileSystem {
    private static final AtomicInteger LEFT = new AtomicInteger(Integer.MAX_VALUE);
    private static volatile boolean forGood;

    private @Nullable URI uri;

    /** Makes this the file system of the schemes. */
    public static Configuration install(Configuration hadoop, String... schemes) {
        for (String scheme : schemes) {
            hadoop.set("fs." + scheme + ".impl", HaltingFileSystem.class.getName());
            hadoop.setBoolean("fs." + scheme + ".impl.disable.cache", true);
        }
        return hadoop;
    }

    /** Lets a number of changes succeed and the next one fail. */
    public static void failAfter(int changes, boolean halt) {
        forGood = halt;
        LEFT.set(changes);
    }

    /** Ends the fault and returns whether it has struck. */
    public static boolean heal() {
        return LEFT.getAndSet(Integer.MAX_VALUE) < 0;
    }

    private static void change() throws IOException {
        int left = LEFT.getAndDecrement();
        if (left == 0 || (left < 0 && forGood)) {
            throw new IOException("halted");
        }
    }

    @Override
    public void initialize(URI name, Configuration conf) throws IOException {
        uri = URI.create(name.getScheme() + ":///");
        super.initialize(name, conf);
    }

    @Override
    public URI getUri() {
        return uri == null ? super.getUri() : uri; // the superclass asks in its constructor
    }

    @Override
    public Path getWorkingDirectory() {
        return new Path(getUri());
    }

    @Override
    public FileStatus getFileStatus(Path path) throws IOException {
        FileStatus status = super.getFileStatus(path);
        return new FileStatus(
                status.getLen(),
                status.isDirectory(),
                1,
                status.getBlockSize(),
                status.getModificationTime(),
                status.getPath());
    }

    @Override
    public void setPermission(Path path, FsPermission permission) {}

    @Override
    public FSDataOutputStream create(
            Path file, boolean overwrite, int bufferSize, short replication, long blockSize, Progressable progress)
            throws IOException {
        change();
        return super.create(file, overwrite, bufferSize, replication, blockSize, progress);
    }

    @Override
    public boolean mkdirs(Path directory) throws IOException {
        if (!exists(directory)) {
            change();
        }
        return super.mkdirs(directory);
    }

    @Override
    public boolean rename(Path from, Path to) throws IOException {
        if (getUri().getScheme().equals("s3a")) {
            return FileUtil.copy(this, from, this, to, true, getConf());
        }
        change();
        return super.rename(from, to);
    }

    @Override
    public boolean delete(Path path, boolean recursive) throws IOException {
        if (!exists(path)) {
            return false;
        }
        if (recursive && getFileStatus(path).isDirectory()) {
            for (FileStatus entry : listStatus(path)) {
                delete(entry.getPath(), true);
            }
        }
        change();
        return super.delete(path, false);
    }
}
