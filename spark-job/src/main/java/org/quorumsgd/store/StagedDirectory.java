package org.quorumsgd.store;

import static org.quorumsgd.store.FileByFile.delete;
import static org.quorumsgd.store.FileByFile.move;
import static org.quorumsgd.store.FileByFile.names;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * New content for a directory, which is written to a hidden place and published when it is complete.
 *
 * <p>A local file system exchanges old and new in one step. HDFS needs two renames, between which the target is missing. Object stores,
 * and appends that cannot be an exchange, proceed {@link FileByFile}. After a process is killed, {@link #recover} restores the old content
 * or completes the new one. If two processes stage the same target, the later one takes over and the earlier one fails.
 */
public final class StagedDirectory implements Closeable {
    /** The ending of the hidden directories in which content is staged. */
    public static final String SUFFIX = ".staging";

    private static final Logger LOG = LoggerFactory.getLogger(StagedDirectory.class);
    private static final Set<String> WITHOUT_ATOMIC_RENAME = Set.of(
            "s3a", "s3", "s3n", "gs", "oss", "cos", "cosn", "obs", "oci", "swift", "wasb", "wasbs", "abfs", "abfss");

    private final FileSystem files;
    private final Path target;
    private final Path work;
    private final Path owner;
    private final Path displaced;
    private final FileByFile stepwise;

    private StagedDirectory(FileSystem files, Path target, Path work) {
        this.files = files;
        this.target = target;
        this.work = work;
        this.owner = new Path(work, "owner");
        this.displaced = new Path(work, "old");
        this.stepwise = new FileByFile(files, work, content(), target);
    }

    /**
     * Recovers and removes what earlier processes have left of the target, and makes room for new content.
     *
     * @param target a qualified path without symbolic links
     * @param appending whether the content will be {@linkplain #append appended}, which needs no rights to the target's parent
     */
    public static StagedDirectory open(FileSystem files, Path target, boolean appending) throws IOException {
        for (StagedDirectory left : leftovers(files, target)) {
            left.discard();
        }
        boolean inside = target.isRoot()
                || (files.exists(target)
                        && files.getFileStatus(target).isDirectory()
                        && (isLocal(target) ? !LocalExchange.hasRoomBeside(local(target)) : appending));
        Path container = inside ? new Path(target, SUFFIX) : beside(target);
        StagedDirectory staged = new StagedDirectory(
                files, target, new Path(container, UUID.randomUUID().toString()));
        files.create(staged.owner, false).close();
        return staged;
    }

    /** Gives the target its old or its new content if a process was killed while it published. */
    public static void recover(FileSystem files, Path target) throws IOException {
        for (StagedDirectory left : leftovers(files, target)) {
            if (left.isBetweenRenames() || left.stepwise.isUnfinished()) {
                left.repair();
            }
        }
    }

    /** Whether replacing a directory at this place is a single step. */
    public static boolean isAtomic(Path target) throws IOException {
        return isLocal(target) && !target.isRoot() && LocalExchange.isSupportedAt(local(target));
    }

    /** Where the caller writes the new content; it does not exist yet. */
    public Path content() {
        return new Path(work, "new");
    }

    /** Makes the content the target's only content. */
    public void replace() throws IOException {
        Durable.sync(files, content());
        checkOwner();
        boolean exists = files.exists(target);
        if (exists && !isInside() && isLocal(target) && LocalExchange.exchange(local(content()), local(target))) {
            return;
        }
        boolean isFile = exists && files.getFileStatus(target).isFile();
        if (!isFile && (isInside() || !renamesAtomically())) {
            List<String> old = new ArrayList<>(stepwise.add());
            old.removeIf(name -> name.endsWith(SUFFIX));
            checkOwner();
            stepwise.commit(old);
            stepwise.recover();
            return;
        }
        if (exists) {
            move(files, target, displaced);
        }
        if (renamesAtomically()) {
            move(files, content(), target);
        } else {
            replace();
        }
    }

    /** Adds the content to the target's. If this fails, {@link #close} takes out what was added. */
    public void append() throws IOException {
        Durable.sync(files, content());
        checkOwner();
        if (!files.exists(target)) {
            replace();
        } else if (isInside() || !isLocal(target) || !LocalExchange.append(local(content()), local(target))) {
            stepwise.add();
            checkOwner();
            stepwise.commit(List.of());
        }
    }

    /** Undoes an incomplete publication and removes the hidden directory. What cannot be done now is left to the next process. */
    @Override
    public void close() {
        try {
            discard();
        } catch (IOException e) {
            LOG.warn(
                    "Could not clean up {}; the next write to {} will: {}", work, target, UnwrittenException.reason(e));
        }
    }

    private void discard() throws IOException {
        repair();
        Durable.syncName(files, target); // The old content is in the work directory.
        delete(files, work);
        if (names(files, work.getParent()).isEmpty()) {
            files.delete(work.getParent(), false);
        }
    }

    private void repair() throws IOException {
        delete(files, owner);
        stepwise.recover();
        if (isBetweenRenames()) {
            move(files, displaced, target);
        }
    }

    private boolean isBetweenRenames() throws IOException {
        return files.exists(displaced) && files.exists(content()) && !files.exists(target);
    }

    private void checkOwner() throws IOException {
        if (!files.exists(owner)) {
            throw new IOException("another process has begun to write to it");
        }
    }

    private boolean isInside() {
        return target.equals(work.getParent().getParent());
    }

    private boolean renamesAtomically() {
        return !WITHOUT_ATOMIC_RENAME.contains(target.toUri().getScheme());
    }

    private static List<StagedDirectory> leftovers(FileSystem files, Path target) throws IOException {
        List<Path> containers = new ArrayList<>();
        if (!target.isRoot()) {
            containers.add(beside(target));
        }
        if (files.exists(target) && files.getFileStatus(target).isDirectory()) {
            containers.add(new Path(target, SUFFIX));
        }
        List<StagedDirectory> found = new ArrayList<>();
        for (Path container : containers) {
            for (String name : names(files, container)) {
                found.add(new StagedDirectory(files, target, new Path(container, name)));
            }
        }
        return found;
    }

    private static Path beside(Path target) {
        return new Path(target.getParent(), new Path(null, null, "./." + target.getName() + SUFFIX));
    }

    private static boolean isLocal(Path path) {
        return "file".equals(path.toUri().getScheme());
    }

    private static java.nio.file.Path local(Path path) {
        return java.nio.file.Path.of(path.toUri().getPath());
    }
}
