package org.quorumsgd.data.image;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.hadoop.fs.Path;
import org.quorumsgd.platform.io.DataFile;
import org.quorumsgd.platform.io.HadoopFile;
import org.quorumsgd.platform.io.HadoopFiles;

/**
 * One file of many images, in the format of MNIST or CIFAR, to be scored.
 *
 * @param hasLabels whether the source's labels are real; an IDX file of images may come without its file of labels
 */
public record PackedImages(String path, ImageSource source, boolean hasLabels) implements Serializable {
    /** Every label of an IDX file is taken as it is, and then looked up among the model's classes by name. */
    private static final int BYTE_VALUES = 256;

    private static final Pattern IDX_IMAGES = Pattern.compile("(?i).*images[-_.]idx[0-9].*");
    private static final Pattern CIFAR_10 = Pattern.compile("(?i)(data|test)_batch.*\\.bin");
    private static final Pattern CIFAR_100 = Pattern.compile("(?i)(train|test)\\.bin");

    /**
     * Opens the files of these formats at a path, which is a file, a folder, an archive or a pattern.
     *
     * @param settings the data settings of the run
     * @param classes the number of classes of the model
     */
    public static List<PackedImages> at(HadoopFiles files, String path, DataSettings settings, int classes) {
        List<PackedImages> found = new ArrayList<>();
        for (Path file : DetectedFormat.entries(files, path)) {
            HadoopFile images = files.file(file);
            boolean isTen = CIFAR_10.matcher(file.getName()).matches();
            if (IDX_IMAGES.matcher(file.getName()).matches() && files.isFile(file)) {
                Path labels = new Path(
                        file.getParent(),
                        file.getName().replaceFirst("images([-_.])idx[0-9]([-_.])[a-z0-9]+", "labels$1idx1$2ubyte"));
                boolean hasLabels = !labels.equals(file) && files.isFile(labels);
                DataFile labelFile = hasLabels
                        ? files.file(labels)
                        : new Zeros(IdxFile.read(images, 3, (header, buffer, length) -> {})
                                .count());
                found.add(new PackedImages(
                        images.name(),
                        IdxSource.open(images, labelFile, settings.withClasses(Math.max(BYTE_VALUES, classes)), null),
                        hasLabels));
            } else if (isTen || CIFAR_100.matcher(file.getName()).matches()) {
                found.add(new PackedImages(
                        images.name(), CifarSource.open(List.of(images), CifarSource.Labels.of(isTen, classes)), true));
            }
        }
        return found;
    }

    /** An IDX file of labels that are all 0. */
    private record Zeros(int count) implements DataFile {
        private static final int MAGIC = 0x801;

        @Override
        public String name() {
            return "no labels";
        }

        @Override
        public InputStream open() {
            return new ByteArrayInputStream(ByteBuffer.allocate(2 * Integer.BYTES + count)
                    .putInt(MAGIC)
                    .putInt(count)
                    .array());
        }
    }
}
