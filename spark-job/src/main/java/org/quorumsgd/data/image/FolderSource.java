package org.quorumsgd.data.image;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Enumeration;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.data.RowOrder;
import org.quorumsgd.data.io.DataFile;
import org.quorumsgd.data.io.DataProblems;
import org.quorumsgd.data.io.HadoopFile;
import org.quorumsgd.data.io.HadoopFiles;

/**
 * Image files in a folder for each class, which gives the class its name. The first image of each class comes first, then the
 * second of each, and so on: any number of first rows has images of all classes.
 */
record FolderSource(Folder folder, int[] classOfRow, StoredImages stored, Classes labels) implements ImageSource {
    private static final Pattern IMAGE = Pattern.compile("(?i).*\\.(png|jpe?g|gif|bmp)");
    private static final Pattern OTHER_IMAGE = Pattern.compile("(?i).*\\.(webp|tiff?|heic|avif|jp2)");

    /** An image file, the how-manieth of its class it is, and that class's folder. */
    private record Member(String path, int index, String folder) {}

    /**
     * Lists the folders and reads the first image; the others are checked where they are read.
     *
     * @param training the split whose classes and shape these images have too; null for the training split itself
     */
    static FolderSource open(HadoopFiles files, Path root, DataSettings settings, @Nullable FolderSource training) {
        DataProblems problems = new DataProblems();
        List<Member> members = members(files, root, problems);
        LabelCensus census = new LabelCensus();
        members.forEach(member -> census.add(root.toString(), member.index(), member.folder()));
        problems.throwIfAny();
        if (members.isEmpty()) {
            throw InvalidInputException.of("Invalid data directory: " + root
                    + " (expected a folder for each class with PNG, JPEG, GIF or BMP files)");
        }
        Classes classes = training == null ? census.classesOfFolders(settings.classes(), problems) : training.labels;
        census.check(classes, problems);
        problems.throwIfAny();
        Folder folder = new Folder(
                files,
                files.file(root).name(),
                members.stream().map(Member::path).toList());
        int[] labels =
                members.stream().mapToInt(member -> classes.of(member.folder())).toArray();
        return new FolderSource(folder, labels, training == null ? first(folder, settings) : training.stored, classes);
    }

    private static List<Member> members(HadoopFiles files, Path root, DataProblems problems) {
        List<Member> members = new ArrayList<>();
        for (FileStatus child : files.entries(root)) {
            if (child.isDirectory()) {
                String name = child.getPath().getName();
                List<Path> images = images(files, child.getPath(), problems);
                for (int i = 0; i < images.size(); i++) {
                    String path = root.toUri().relativize(images.get(i).toUri()).getPath();
                    members.add(new Member(path, i, name));
                }
            }
        }
        members.sort(Comparator.comparingInt(Member::index)); // stable: the folders stay in their order
        return members;
    }

    private static List<Path> images(HadoopFiles files, Path folder, DataProblems problems) {
        List<Path> images = new ArrayList<>();
        for (FileStatus entry : files.entries(folder)) {
            String name = entry.getPath().getName();
            if (entry.isDirectory()) {
                images.addAll(images(files, entry.getPath(), problems));
            } else if (IMAGE.matcher(name).matches()) {
                images.add(entry.getPath());
            } else if (OTHER_IMAGE.matcher(name).matches()) {
                problems.invalid("image files", "image file", entry.getPath(), "PNG, JPEG, GIF or BMP");
            }
        }
        return images;
    }

    private static StoredImages first(Folder folder, DataSettings settings) {
        try {
            return StoredImages.ofPictures(Picture.decode(folder.content(0)), settings.extents());
        } catch (IOException e) {
            throw InvalidInputException.of(
                    "Invalid image " + folder.path(0) + ": " + e.getMessage() + " (expected a PNG, JPEG, GIF or BMP)");
        }
    }

    @Override
    public ImageShape shape() {
        return stored.shape();
    }

    @Override
    public PixelType pixelType() {
        return PixelType.UNSIGNED_BYTE;
    }

    @Override
    public int classes() {
        return labels.count();
    }

    @Override
    public int size() {
        return classOfRow.length;
    }

    @Override
    public List<DataFile> files() {
        return List.of(folder);
    }

    @Override
    public void read(int[] rows, RowConsumer consumer) {
        RowOrder.check(rows, size());
        DataProblems problems = new DataProblems();
        byte[] pixels = new byte[shape().pixels()];
        for (int row : rows) {
            String problem = stored.fit(folder.content(row), pixels);
            if (problem == null) {
                consumer.bytes(row, classOfRow[row], pixels);
            } else {
                problems.add("images", "Invalid image " + folder.path(row) + ": " + problem);
            }
        }
        problems.throwIfAny();
    }

    /** All image files as one: their content in the order of the rows. */
    record Folder(HadoopFiles files, String name, List<String> members) implements DataFile {
        String path(int row) {
            return name + "/" + members.get(row);
        }

        byte[] content(int row) {
            try (InputStream in = new HadoopFile(files, path(row)).open()) {
                return in.readAllBytes();
            } catch (IOException e) {
                throw DataProblems.unreadable(path(row), e);
            }
        }

        @Override
        public InputStream open() {
            return new SequenceInputStream(new Enumeration<InputStream>() {
                private int next;

                @Override
                public boolean hasMoreElements() {
                    return next < members.size();
                }

                @Override
                public InputStream nextElement() {
                    return new ByteArrayInputStream(content(next++));
                }
            });
        }
    }
}
