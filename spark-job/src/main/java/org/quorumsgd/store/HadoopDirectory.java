package org.quorumsgd.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.quorumsgd.report.Directory;
import org.quorumsgd.report.export.Destination;
import org.quorumsgd.run.Checksums;
import org.quorumsgd.run.TableSchema;

/** A directory on any Hadoop file system, which reports and exports are read from and written to. */
public final class HadoopDirectory implements Directory {
    private final FileSystem fileSystem;
    private final Path path;
    private final Fence fence;

    HadoopDirectory(FileSystem fileSystem, Path path, Fence fence) {
        this.fence = fence;
        this.fileSystem = fileSystem;
        this.path = path;
    }

    /** @throws IOException when there is no such file system */
    public static HadoopDirectory of(Configuration hadoop, String path) throws IOException {
        try {
            Path given = new Path(path);
            return new HadoopDirectory(PlainFileSystem.of(given, hadoop), given, Fence.of(hadoop));
        } catch (IllegalArgumentException e) { // no URI
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public String path() {
        return fileSystem.makeQualified(path).toString();
    }

    @Override
    public String name() {
        return fileSystem.makeQualified(path).getName();
    }

    @Override
    public Directory parent() {
        Path above = path.getParent();
        return new HadoopDirectory(
                fileSystem, above == null ? fileSystem.makeQualified(new Path(path, "..")) : above, fence);
    }

    @Override
    public boolean exists() throws IOException {
        return fileSystem.exists(path) && fileSystem.getFileStatus(path).isDirectory();
    }

    @Override
    public boolean has(String file) throws IOException {
        Path inside = inside(file);
        if (fileSystem instanceof RawLocalFileSystem local) { // which takes a device for a file
            return Files.isRegularFile(local.pathToFile(inside).toPath());
        }
        return fileSystem.exists(inside) && fileSystem.getFileStatus(inside).isFile();
    }

    @Override
    public boolean isTaken(String name) throws IOException {
        Path inside = inside(name);
        if (fileSystem instanceof RawLocalFileSystem local) {
            return Files.exists(local.pathToFile(inside).toPath(), LinkOption.NOFOLLOW_LINKS);
        }
        return fileSystem.exists(inside);
    }

    @Override
    public InputStream open(String file) throws IOException {
        return AtomicFile.open(fileSystem, inside(file));
    }

    /** Returns those of the model in this directory. */
    public Checksums checksums() throws IOException {
        return has(Checksums.FILE)
                ? Checksums.fromJson(path() + "/" + Checksums.FILE, read(Checksums.FILE))
                : Checksums.NONE;
    }

    /** Returns the bytes of a file. */
    public long length(String file) throws IOException {
        return fileSystem.getFileStatus(inside(file)).getLen();
    }

    @Override
    public List<Directory> subdirectories() throws IOException {
        return Arrays.stream(fileSystem.listStatus(path))
                .filter(FileStatus::isDirectory)
                .map(status -> status.getPath().getName())
                .filter(name -> !name.startsWith("."))
                .sorted(Comparator.naturalOrder())
                .<Directory>map(this::subdirectory)
                .toList();
    }

    public HadoopDirectory subdirectory(String name) {
        return new HadoopDirectory(fileSystem, inside(name), fence);
    }

    /** Returns whether this has one of these names and lies in the directory of a run. */
    public boolean isInRunAs(String... names) throws IOException {
        return List.of(names).contains(name()) && parent().has(RunDirectory.MANIFEST);
    }

    /** Returns the names of the files in a subdirectory. */
    List<String> files(String subdirectory) throws IOException {
        return Arrays.stream(fileSystem.listStatus(inside(subdirectory)))
                .filter(FileStatus::isFile)
                .map(status -> status.getPath().getName())
                .sorted()
                .toList();
    }

    /** Writes or replaces a whole file; a reader never finds a part of it. Makes the directory where it is not there. */
    public void write(String file, RunDirectory.Content content) throws IOException {
        AtomicFile.write(fileSystem, fileSystem.makeQualified(inside(file)), fence, content);
    }

    void delete(String file) throws IOException {
        fence.check(fileSystem);
        if (!fileSystem.delete(inside(file), false) && has(file)) {
            throw new IOException("cannot delete " + inside(file));
        }
    }

    /** As exports write to it: files may stand in a folder below. */
    public Destination destination() {
        return new Destination() {
            @Override
            public void write(String file, Destination.Content content) throws IOException {
                HadoopDirectory.this.write(file, content::writeTo);
            }

            @Override
            public void writeParquet(String file, TableSchema schema, Destination.Rows rows) throws IOException {
                AtomicFile.replace(
                        fileSystem,
                        fileSystem.makeQualified(inside(file)),
                        fence,
                        (files, beside) -> ParquetTable.write(files, beside, schema, rows));
            }
        };
    }

    /** Hadoop takes what stands before a colon in a name alone for the scheme of a URI. */
    private Path inside(String name) {
        return new Path(path, new Path(null, null, name));
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
