package org.quorumsgd.platform.driver;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A mounted file system, as Linux lists it in {@code /proc/self/mountinfo}.
 *
 * @param root the directory of that file system that is mounted
 * @param point where it is mounted
 */
record Mount(String root, String point, String type) {
    private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");
    private static final Pattern NETWORK =
            Pattern.compile("nfs.*|cifs|smb.*|ceph|lustre|gpfs|beegfs|panfs|wekafs|fuse\\..*");

    /** Returns the mounts of this process in the order of mounting, or none on another operating system. */
    static List<Mount> ofThisProcess() {
        try {
            return parse(new String(Files.readAllBytes(Path.of("/proc/self/mountinfo")), StandardCharsets.UTF_8));
        } catch (IOException e) {
            return List.of();
        }
    }

    static List<Mount> parse(String mountinfo) {
        return mountinfo
                .lines()
                .map(line -> List.of(line.split(" ", -1)))
                .map(fields -> new Mount(
                        unescaped(fields.get(3)), unescaped(fields.get(4)), fields.get(fields.indexOf("-") + 1)))
                .toList();
    }

    private static String unescaped(String field) {
        return ESCAPE.matcher(field)
                .replaceAll(code -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 8))));
    }

    /** Returns the mount that holds a path without symbolic links: the innermost one, and of several in one place the last. */
    static Optional<Mount> holding(Path path, List<Mount> mounts) {
        return mounts.stream()
                .filter(mount -> (path + "/").startsWith(mount.isRoot() ? "/" : mount.point + "/"))
                .reduce((first, later) -> later.point.length() >= first.point.length() ? later : first);
    }

    private boolean isRoot() {
        return point.equals("/");
    }

    /** Whether it ends with a pod: it is the container's own file system, an {@code emptyDir} or memory. */
    boolean endsWithPod() {
        return isRoot() || root.contains("/kubernetes.io~empty-dir/") || (type.equals("tmpfs") && root.equals("/"));
    }

    boolean isOnNetwork() {
        return NETWORK.matcher(type).matches();
    }
}
