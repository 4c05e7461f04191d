package org.quorumsgd.store;

import java.io.IOException;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/** The directory of a run whose driver was killed before the manifest was there: nothing to go on from, and nothing to keep. */
public final class UnbegunRun {
    private UnbegunRun() {}

    /** Returns it for another attempt, or makes the run's directory. */
    public static RunDirectory orNew(Configuration hadoop, String out, String runId) throws IOException {
        return exists(hadoop, out, runId)
                ? RunDirectory.locate(hadoop, out, runId)
                : RunDirectory.create(hadoop, out, runId);
    }

    public static boolean exists(Configuration hadoop, String out, String runId) throws IOException {
        Path path = RunDirectory.locate(hadoop, out, runId).path();
        FileSystem fileSystem = PlainFileSystem.of(path, hadoop);
        return fileSystem.exists(path) && fileSystem.getFileStatus(path).isDirectory() && is(fileSystem, path);
    }

    /** Whether a directory holds nothing but what a run makes before its manifest. */
    static boolean is(FileSystem fileSystem, Path directory) throws IOException {
        for (FileStatus inside : fileSystem.listStatus(directory)) {
            String name = inside.getPath().getName();
            if (!AtomicFile.isUnfinished(name)) {
                return false;
            }
        }
        return true;
    }
}
