package org.quorumsgd.store;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/**
 * Publishes a directory one file at a time, where no single step can do it. Two journals make every intermediate state recoverable:
 * {@code adding} names the new files, and {@code removing}, whose creation is the commit, names the old ones. Before the commit
 * {@link #recover} takes the new files out again; after it, it finishes the removal. {@code _SUCCESS} is absent in between.
 *
 * @param work the directory that holds the journals
 * @param content the new files, whose names do not occur in the target unless they begin with an underscore
 */
record FileByFile(FileSystem files, Path work, Path content, Path target) {
    private static final String ADDING = "adding";
    private static final String REMOVING = "removing";
    private static final String SUCCESS = "_SUCCESS";

    /** Moves the new data files into the target, which keeps its old ones, and returns the names of these. */
    List<String> add() throws IOException {
        List<String> old = names(files, target);
        List<String> added =
                names(files, content).stream().filter(name -> !isMetadata(name)).toList();
        if (added.stream().anyMatch(old::contains)) {
            throw new IOException("a new file has the name of an old one");
        }
        write(ADDING, added);
        files.mkdirs(target);
        if (old.contains(SUCCESS)) {
            move(files, new Path(target, SUCCESS), new Path(work, SUCCESS));
        }
        for (String name : added) {
            move(files, new Path(content, name), new Path(target, name));
        }
        return old;
    }

    /** Makes the new files permanent and marks old ones for removal by {@link #recover}. */
    void commit(List<String> removed) throws IOException {
        Durable.syncName(files, new Path(target, SUCCESS));
        List<String> replaced = names(files, content);
        write(
                REMOVING,
                removed.stream().filter(name -> !replaced.contains(name)).toList());
    }

    boolean isUnfinished() throws IOException {
        return files.exists(new Path(work, ADDING));
    }

    /** Leaves the target with its old or its new content. It may itself be interrupted and repeated. */
    void recover() throws IOException {
        if (!isUnfinished()) {
            return;
        }
        boolean committed = files.exists(new Path(work, REMOVING));
        for (String name : read(committed ? REMOVING : ADDING)) {
            delete(files, new Path(target, name));
        }
        if (committed) {
            List<String> metadata = names(files, content);
            for (int i = metadata.size() - 1; i >= 0; i--) { // _SUCCESS sorts first and goes last
                Path replaced = new Path(target, metadata.get(i));
                delete(files, replaced);
                move(files, new Path(content, metadata.get(i)), replaced);
            }
        } else if (files.exists(new Path(work, SUCCESS)) && !files.exists(new Path(target, SUCCESS))) {
            move(files, new Path(work, SUCCESS), new Path(target, SUCCESS));
        } else if (names(files, target).isEmpty()) {
            files.delete(target, false);
        }
        delete(files, new Path(work, ADDING));
    }

    private static boolean isMetadata(String name) {
        return name.startsWith("_") && !name.contains("=");
    }

    private void write(String journal, List<String> names) throws IOException {
        Path unfinished = new Path(work, journal + ".tmp");
        try (OutputStream out = files.create(unfinished, true)) {
            out.write(String.join("/", names).getBytes(StandardCharsets.UTF_8));
        }
        try {
            move(files, unfinished, new Path(work, journal));
        } catch (IOException e) {
            if (!files.exists(new Path(work, journal))) { // an object store may have copied it, and then it counts
                throw e;
            }
        }
    }

    private List<String> read(String journal) throws IOException {
        try (InputStream in = files.open(new Path(work, journal))) {
            return Arrays.stream(new String(in.readAllBytes(), StandardCharsets.UTF_8).split("/", -1))
                    .filter(name -> !List.of("", ".", "..").contains(name))
                    .toList();
        }
    }

    /** Lists a directory in alphabetical order; one that does not exist is empty. */
    static List<String> names(FileSystem files, Path directory) throws IOException {
        try {
            return Arrays.stream(files.listStatus(directory))
                    .map(entry -> entry.getPath().getName())
                    .sorted()
                    .toList();
        } catch (FileNotFoundException e) {
            return List.of();
        }
    }

    static void move(FileSystem files, Path from, Path to) throws IOException {
        if (!files.rename(from, to)) {
            throw new IOException("could not rename " + from + " to " + to);
        }
    }

    static void delete(FileSystem files, Path path) throws IOException {
        if (!files.delete(path, true) && files.exists(path)) {
            throw new IOException("could not delete " + path);
        }
    }
}
