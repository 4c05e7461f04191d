package org.quorumsgd.files;

import java.io.IOException;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/** The directory of a run whose driver was killed before the manifest was there: nothing to go on from, and nothing to keep. */
public final class UnbegunRun {
    private UnbegunRun() {}

    /** Deletes it, so that the run can begin; any other directory stays. */
    public static void clear(Configuration hadoop, String out, String runId) throws IOException {
        if (exists(hadoop, out, runId)) {
            Path path = RunDirectory.locate(hadoop, out, runId).path();
            Unneeded.delete(PlainFileSystem.of(path, hadoop), path);
        }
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
            if (!name.equals(RunDirectory.LINEAGE) && !name.equals(WriterMark.FILE) && !AtomicFile.isUnfinished(name)) {
                return false;
            }
        }
        return true;
    }
}
