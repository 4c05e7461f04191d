package org.quorumsgd.score;

import com.fasterxml.jackson.core.type.TypeReference;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FileUtil;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.util.SerializableConfiguration;
import org.quorumsgd.run.Json;
import org.quorumsgd.score.TableDirectories.Spec;
import org.quorumsgd.store.Durable;
import org.quorumsgd.store.StagedDirectory;

/**
 * Replaces directories of a catalog table in one step on any file system. The catalog is pointed at the new files where they were
 * written, which is the commit. Then they are copied to the usual directories and the catalog is pointed back, so that the table keeps
 * its location. A journal in the work directory lets the next {@code score} finish the second part.
 */
record LocationSwitch(TableDirectories table, Configuration hadoop, Path work) {
    /** Commits the replacements, which lie in the work directory; {@link #finish} has to follow. */
    void commit(Map<Spec, Path> replacements) throws IOException {
        Map<Spec, Path> homes = table.locations();
        Map<String, String> journal = new LinkedHashMap<>();
        replacements.forEach((spec, path) ->
                journal.put(key(path), Objects.requireNonNull(homes.get(spec)).toString()));
        FileSystem files = work.getFileSystem(hadoop);
        try (OutputStream out = files.create(journal(), true)) {
            Json.PLAIN.writeValue(out, journal);
        }
        Durable.sync(files, journal());
        table.relocate(replacements);
    }

    /** Brings every directory that the catalog has in the work directory back to its usual place. It may be repeated. */
    void finish() throws IOException {
        Map<Spec, Path> away = new LinkedHashMap<>(table.locations());
        away.values().removeIf(path -> !key(path).startsWith(key(work) + "/"));
        if (away.isEmpty()) {
            return;
        }
        Map<String, String> journal;
        try (InputStream in = work.getFileSystem(hadoop).open(journal())) {
            journal = Json.PLAIN.readValue(in, new TypeReference<Map<String, String>>() {});
        }
        Map<Spec, Path> homes = new LinkedHashMap<>();
        for (Map.Entry<Spec, Path> directory : away.entrySet()) {
            Path home = new Path(Objects.requireNonNull(journal.get(key(directory.getValue()))));
            Path real = Footprint.resolved(home, hadoop);
            try (StagedDirectory staged = StagedDirectory.open(real.getFileSystem(hadoop), real, false)) {
                copy(directory.getValue(), staged.content());
                renameDuplicates(staged.content(), real);
                staged.replace();
            }
            homes.put(directory.getKey(), home);
        }
        table.relocate(homes);
    }

    /** A killed process may already have published these files, and an object store can only replace files by ones with other names. */
    private void renameDuplicates(Path content, Path home) throws IOException {
        FileSystem files = home.getFileSystem(hadoop);
        Set<String> taken = new HashSet<>(names(home));
        for (String name : names(content)) {
            if (taken.contains(name) && !name.startsWith("_")) {
                // The end of a name holds the bucket and the codec, and a leading dot hides the file.
                Path renamed = new Path(content, (name.startsWith(".") ? "." : "") + UUID.randomUUID() + "-" + name);
                if (!files.rename(new Path(content, name), renamed)) {
                    throw new IOException("could not rename " + name + " to " + renamed);
                }
            }
        }
    }

    private List<String> names(Path directory) throws IOException {
        return new Occupants(directory.getFileSystem(hadoop))
                .list(directory).stream()
                        .map(FileStatus::getPath)
                        .map(Path::getName)
                        .toList();
    }

    /** Copies a directory with one Spark task per file. */
    void copy(Path from, Path to) throws IOException {
        to.getFileSystem(hadoop).mkdirs(to);
        List<String> names = names(from);
        SerializableConfiguration sent = new SerializableConfiguration(hadoop);
        String source = from.toString();
        String target = to.toString();
        JavaSparkContext.fromSparkContext(table.session().sparkContext())
                .parallelize(new ArrayList<>(names), Math.max(1, names.size()))
                .foreach(name -> {
                    Path file = new Path(source, name);
                    Path copy = new Path(target, name);
                    Configuration conf = sent.value();
                    FileUtil.copy(file.getFileSystem(conf), file, copy.getFileSystem(conf), copy, false, true, conf);
                });
    }

    private Path journal() {
        return new Path(work, "locations.json");
    }

    private static String key(Path path) {
        return path.toUri().getPath();
    }
}
