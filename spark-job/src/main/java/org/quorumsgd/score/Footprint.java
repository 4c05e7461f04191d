package org.quorumsgd.score;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.GlobExpander;
import org.apache.hadoop.fs.GlobPattern;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.catalog.CatalogTable;
import org.apache.spark.sql.catalyst.catalog.HiveTableRelation;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.connector.catalog.TableCatalog;
import org.apache.spark.sql.execution.datasources.HadoopFsRelation;
import org.apache.spark.sql.execution.datasources.LogicalRelation;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.execution.datasources.v2.FileTable;
import org.quorumsgd.platform.compat.Seqs;

/** The files and tables that an input or a destination occupies, whatever it is called: by a glob, a link, a table or a view. */
public final class Footprint {
    private final Configuration hadoop;
    private final Set<Path> paths = new LinkedHashSet<>();
    private final Set<Path> globs = new LinkedHashSet<>();
    private final Set<String> tables = new LinkedHashSet<>();

    /** Creates an empty footprint. */
    public Footprint(Configuration hadoop) {
        this.hadoop = hadoop;
    }

    /** Adds a path or a glob that is read, and the targets of the symbolic links below it. */
    public Footprint addInput(String pattern) throws IOException {
        Path path = resolved(new Path(pattern), hadoop);
        paths.add(path);
        for (String glob : GlobExpander.expand(path.toUri().getPath())) {
            globs.add(new Path(path.toUri().getScheme(), path.toUri().getAuthority(), glob));
        }
        FileStatus[] matches = path.getFileSystem(hadoop).globStatus(path);
        for (FileStatus match : matches == null ? new FileStatus[0] : matches) {
            addWithLinks(match.getPath());
        }
        return this;
    }

    /** Adds everything that a DataFrame reads, through views and subqueries. */
    public Footprint addInput(Dataset<?> rows) throws IOException {
        add(rows.sparkSession(), rows.queryExecution().analyzed());
        return this;
    }

    Footprint add(Path path) throws IOException {
        paths.add(resolved(path, hadoop));
        return this;
    }

    private void add(SparkSession session, LogicalPlan plan) throws IOException {
        if (plan instanceof LogicalRelation relation) {
            if (relation.catalogTable().isDefined()) {
                add(session, relation.catalogTable().get());
            }
            if (relation.relation() instanceof HadoopFsRelation files) {
                addAll(Seqs.list(files.location().rootPaths()));
            }
        } else if (plan instanceof HiveTableRelation relation) {
            add(session, relation.tableMeta());
        } else if (plan instanceof DataSourceV2Relation relation) {
            tables.add(relation.table().name());
            String location = relation.table().properties().get(TableCatalog.PROP_LOCATION);
            if (relation.table() instanceof FileTable files) {
                addAll(Seqs.list(files.fileIndex().rootPaths()));
            } else if (location != null) {
                add(new Path(location));
            }
        }
        for (LogicalPlan below : Seqs.list(plan.children())) {
            add(session, below);
        }
        for (LogicalPlan below : Seqs.list(plan.subqueries())) {
            add(session, below);
        }
    }

    private void add(SparkSession session, CatalogTable table) throws IOException {
        tables.add(table.qualifiedName());
        if (table.storage().locationUri().isDefined()) {
            addWithLinks(new Path(table.location()));
        }
        if (table.tracksPartitionsInCatalog() && table.partitionColumnNames().nonEmpty()) {
            for (Path partition :
                    new TableDirectories(session, table).locations().values()) {
                add(partition);
            }
        }
    }

    private void addAll(List<Path> roots) throws IOException {
        for (Path root : roots) {
            addWithLinks(root);
        }
    }

    private void addWithLinks(Path path) throws IOException {
        Path real = resolved(path, hadoop);
        paths.add(real);
        if (isLocal(real) && Files.isDirectory(local(real))) {
            try (Stream<java.nio.file.Path> below = Files.walk(local(real), FileVisitOption.FOLLOW_LINKS)) {
                for (java.nio.file.Path link :
                        below.filter(Files::isSymbolicLink).toList()) {
                    add(new Path("file", null, link.toString()));
                }
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        }
    }

    /** Returns the paths that lie inside no other one. */
    List<Path> roots() {
        Set<String> keys = paths.stream().map(Footprint::key).collect(Collectors.toSet());
        return paths.stream()
                .filter(path -> Stream.iterate(path.getParent(), Objects::nonNull, Path::getParent)
                        .noneMatch(above -> keys.contains(key(above))))
                .toList();
    }

    /** Describes how a destination overlaps this input, as in "lies inside the input /data"; empty if it does not. */
    Optional<String> overlap(Footprint destination) {
        for (String table : destination.tables) {
            if (tables.contains(table)) {
                return Optional.of("is the input " + table);
            }
        }
        for (Path written : destination.paths) {
            for (Path read : paths) {
                boolean inside = key(written).startsWith(key(read));
                boolean holds = key(read).startsWith(key(written));
                if (inside || holds) {
                    String how = inside && holds ? "is" : inside ? "lies inside" : "holds";
                    return Optional.of(how + " the input " + shown(read));
                }
            }
            for (Path glob : globs) {
                if (matches(glob, written)) {
                    return Optional.of("matches the input " + shown(glob));
                }
            }
        }
        return Optional.empty();
    }

    /** Whether the path, or a directory above it, would be read by the glob once it exists. */
    private static boolean matches(Path glob, Path path) {
        String[] patterns = key(glob).split("/", -1);
        String[] names = key(path).split("/", -1);
        return patterns.length <= names.length
                && IntStream.range(0, patterns.length - 1)
                        .allMatch(i -> patterns[i].equals(names[i]) || new GlobPattern(patterns[i]).matches(names[i]));
    }

    /** Ignores scheme and port, since s3 and s3a, or hdfs and webhdfs, reach the same files. */
    private static String key(Path path) {
        String authority = Objects.requireNonNullElse(path.toUri().getAuthority(), isLocal(path) ? "" : "default");
        String host = authority.replaceFirst(":\\d+$", "").toLowerCase(Locale.ROOT);
        return host + path.toUri().getPath() + (path.isRoot() ? "" : "/");
    }

    /** Qualifies a path, which need not exist, and resolves the symbolic links and mount points in it. */
    static Path resolved(Path path, Configuration hadoop) throws IOException {
        FileSystem files = path.getFileSystem(hadoop);
        Path qualified = normalized(files.makeQualified(path));
        if (qualified.isRoot()
                || !(isLocal(qualified) || "viewfs".equals(qualified.toUri().getScheme()))) {
            return qualified;
        }
        if (isLocal(qualified) ? Files.exists(local(qualified)) : files.exists(qualified)) {
            return isLocal(qualified)
                    ? new Path("file", null, local(qualified).toRealPath().toString())
                    : files.resolvePath(qualified);
        }
        return new Path(resolved(qualified.getParent(), hadoop), new Path(null, null, "./" + qualified.getName()));
    }

    /** Removes the trailing slash that a path made from a URI may have. */
    static Path normalized(Path path) {
        return new Path(path.toString());
    }

    static String shown(Path path) {
        return isLocal(path) ? path.toUri().getPath() : path.toString();
    }

    private static boolean isLocal(Path path) {
        return "file".equals(path.toUri().getScheme());
    }

    private static java.nio.file.Path local(Path path) {
        return java.nio.file.Path.of(path.toUri().getPath());
    }
}
