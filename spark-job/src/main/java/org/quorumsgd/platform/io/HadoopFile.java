package org.quorumsgd.platform.io;

import java.io.IOException;
import java.io.InputStream;
import org.apache.hadoop.fs.Path;

/** A file of any Hadoop file system. */
public record HadoopFile(HadoopFiles files, String name) implements DataFile {
    /** Where it lies on this machine. */
    public Path path() {
        return files.qualified(name);
    }

    @Override
    public InputStream open() throws IOException {
        return files.fileSystem(path()).open(path());
    }

    public long length() throws IOException {
        return files.fileSystem(path()).getFileStatus(path()).getLen();
    }
}
