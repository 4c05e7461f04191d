package org.quorumsgd.data.image;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.Enumeration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.quorumsgd.platform.io.DataFile;

/**
 * The image files of one split with their labels. The first image of each class comes first, then the second of each, and so on, so any
 * number of first rows has images of all classes. As a {@link DataFile} it is the content of all files in that order.
 *
 * @param areLabelsListed whether the labels come from a CSV file, and so are part of the content
 */
record LabelledImages(String name, ImageFolder folder, List<String> paths, List<String> labels, boolean areLabelsListed)
        implements DataFile {
    /** @param labels the label of each path, in the order of the paths */
    static LabelledImages of(ImageFolder folder, Map<String, String> labels, boolean areLabelsListed) {
        Map<String, Integer> counts = new HashMap<>();
        Map<String, Integer> rank = new HashMap<>();
        labels.forEach((path, label) -> rank.put(path, counts.merge(label, 1, Integer::sum)));
        List<String> paths =
                labels.keySet().stream().sorted(Comparator.comparing(rank::get)).toList();
        return new LabelledImages(
                folder.name(), folder, paths, paths.stream().map(labels::get).toList(), areLabelsListed);
    }

    LabelledImages named(String other) {
        return new LabelledImages(other, folder, paths, labels, areLabelsListed);
    }

    String path(int row) {
        return folder.path(paths.get(row));
    }

    byte[] content(int row) {
        return folder.content(paths.get(row));
    }

    @Override
    public InputStream open() {
        InputStream contents = new SequenceInputStream(new Enumeration<InputStream>() {
            private int next;

            @Override
            public boolean hasMoreElements() {
                return next < paths.size();
            }

            @Override
            public InputStream nextElement() {
                return new ByteArrayInputStream(content(next++));
            }
        });
        byte[] listed = (areLabelsListed ? String.join("\n", labels) : "").getBytes(StandardCharsets.UTF_8);
        return new SequenceInputStream(contents, new ByteArrayInputStream(listed));
    }
}
