package org.quorumsgd.data.image;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileUtil;
import org.apache.hadoop.fs.LocalFileSystem;
import org.apache.hadoop.fs.Path;
import org.quorumsgd.config.Decoding;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.platform.io.DataProblems;
import org.quorumsgd.platform.io.HadoopFiles;

/**
 * A directory with image files at any depth. Its files are named by their paths below it.
 *
 * @param name the directory's path, which means the same on every machine
 */
public record ImageFolder(HadoopFiles files, String name) implements Serializable {
    private static final Pattern IMAGE = Pattern.compile("(?is).*\\.(png|jpe?g|gif|bmp|webp|tiff?)");

    /** Formats of photographs that cannot be decoded. Such files count as images, so that reading them fails with their names. */
    private static final Pattern OTHER_IMAGE = Pattern.compile("(?is).*\\.(hei[cf]|avif|jp2|jxl)");

    private static final Pattern TABLE = Pattern.compile("(?is).*\\.[ct]sv");

    /** What operating systems, Hadoop and tools leave in folders. */
    private static final Pattern LITTER = Pattern.compile(
            "(?s)\\._.*|\\..*\\.crc|\\.DS_Store|__MACOSX|Thumbs\\.db|desktop\\.ini|_SUCCESS|\\.git.*|\\.ipynb_checkpoints");

    private static final int NAMED_FILES = 3;

    private static final Pattern HIDDEN = Pattern.compile("(?s)\\..*|_[^=]*");

    /**
     * What a folder holds, in the order of the paths.
     *
     * @param tables the CSV files
     * @param others the other files, and the hidden folders
     */
    record Listing(List<String> images, List<String> tables, List<String> others) {}

    private record Entry(Path path, boolean isDirectory) {}

    static ImageFolder of(HadoopFiles files, Path directory) {
        return new ImageFolder(files, files.file(directory).name());
    }

    /** Returns whether a file's name says that it is an image. */
    static boolean isImageName(String name) {
        return IMAGE.matcher(name).matches() || OTHER_IMAGE.matcher(name).matches();
    }

    /** Returns the path of a file in this folder, for messages and output. */
    public String path(String file) {
        return name.endsWith("/") ? name + file : name + "/" + file;
    }

    ImageFolder below(String folder) {
        return folder.isEmpty() ? this : new ImageFolder(files, path(folder));
    }

    Listing list(Decoding decoding) {
        Listing listing = new Listing(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        list(files.qualified(name), "", decoding, listing);
        return listing;
    }

    private void list(Path directory, String prefix, Decoding decoding, Listing listing) {
        boolean isBasic = decoding == Decoding.BASIC;
        for (Entry entry : entries(files, directory)) {
            String own = entry.path().getName();
            String file = prefix + own;
            if (LITTER.matcher(own).matches() || (isBasic && HIDDEN.matcher(own).matches())) {
                continue;
            }
            if (entry.isDirectory() && !own.startsWith(".")) {
                list(entry.path(), file + "/", decoding, listing);
            } else if (!entry.isDirectory() && (isImageName(own) || (!isBasic && isImage(file)))) {
                listing.images().add(file);
            } else {
                (!isBasic && !entry.isDirectory() && TABLE.matcher(own).matches() ? listing.tables() : listing.others())
                        .add(file);
            }
        }
    }

    /** Returns a warning that counts these files and names the first of them; nothing if there are none. */
    Optional<String> leftOut(String why, List<String> unused) {
        String named = String.join(", ", unused.subList(0, Math.min(NAMED_FILES, unused.size())))
                + (unused.size() > NAMED_FILES ? ", ..." : "");
        String count = String.format(Locale.ROOT, "%,d %s", unused.size(), unused.size() == 1 ? "file" : "files");
        return unused.isEmpty()
                ? Optional.empty()
                : Optional.of(PlainLine.of(count + " of " + name + " left out, " + why + ": " + named));
    }

    /** Returns whether a file begins as an image does. */
    boolean isImage(String file) {
        return FileFormat.of(read(file, FileFormat.SIGNATURE_BYTES)).isPresent();
    }

    /** @throws InvalidInputException if the file cannot be read */
    public byte[] content(String file) {
        return read(file, Integer.MAX_VALUE);
    }

    /** Local files bypass Hadoop, which is slower, cannot open a name with a colon, and leaves broken links out of its listings. */
    private byte[] read(String file, int most) {
        Path directory = files.qualified(name);
        try (InputStream in = files.fileSystem(directory) instanceof LocalFileSystem local
                ? new FileInputStream(new File(local.pathToFile(directory), file))
                : files.fileSystem(directory).open(child(directory, file))) {
            return most == Integer.MAX_VALUE ? in.readAllBytes() : in.readNBytes(most);
        } catch (IOException e) {
            throw DataProblems.unreadable(path(file), e);
        }
    }

    /** Returns what a directory holds, without hidden files and folders. */
    static List<Path> children(HadoopFiles files, Path directory) {
        return entries(files, directory).stream()
                .map(Entry::path)
                .filter(path -> !HIDDEN.matcher(path.getName()).matches())
                .toList();
    }

    private static List<Entry> entries(HadoopFiles files, Path directory) {
        try {
            if (!(files.fileSystem(directory) instanceof LocalFileSystem local)) {
                return files.all(directory).stream()
                        .map(status -> new Entry(status.getPath(), status.isDirectory()))
                        .toList();
            }
            return Stream.of(FileUtil.listFiles(local.pathToFile(directory)))
                    .map(file -> new Entry(child(directory, file.getName()), file.isDirectory()))
                    .sorted(Comparator.comparing(Entry::path))
                    .toList();
        } catch (IOException e) {
            throw DataProblems.unreadable(directory.toString(), e);
        }
    }

    private static Path child(Path directory, String file) {
        return new Path(directory, new Path(null, null, file));
    }
}
