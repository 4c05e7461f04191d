package org.quorumsgd.backend.torch.winograd;

import static org.bytedeco.pytorch.global.torch.arange;
import static org.bytedeco.pytorch.global.torch.embedding_bag;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.bytedeco.javacpp.PointerScope;
import org.bytedeco.pytorch.Scalar;
import org.bytedeco.pytorch.Tensor;
import org.bytedeco.pytorch.TensorOptional;
import org.bytedeco.pytorch.global.torch.ScalarType;

/**
 * A sparse matrix that multiplies the pixels of each image, alike in all channels. {@code embedding_bag} computes the product in one pass
 * over memory, so that padding and overlapping tiles need no copies.
 */
final class PixelMap {
    private static final int SUM = 0;

    record Entry(int row, int column, double value) {}

    /** The matrix of one image. */
    record Matrix(int rows, int columns, List<Entry> entries) {
        Matrix transposed() {
            return new Matrix(
                    columns,
                    rows,
                    entries.stream()
                            .map(entry -> new Entry(entry.column(), entry.row(), entry.value()))
                            .toList());
        }
    }

    private final int rows;
    private final int columns;
    private final int entries;
    private final Tensor indices;
    private final Tensor offsets;
    private final Tensor values;

    /** @param images the largest number of images in one product */
    PixelMap(Matrix matrix, int images, ScalarType type) {
        rows = matrix.rows();
        columns = matrix.columns();
        entries = matrix.entries().size();
        List<Entry> sorted = matrix.entries().stream()
                .sorted(Comparator.comparingInt(Entry::row))
                .toList();
        int[] begins = new int[rows + 1];
        sorted.forEach(entry -> begins[entry.row() + 1]++);
        for (int row = 0; row < rows; row++) {
            begins[row + 1] += begins[row];
        }
        try (PointerScope passing = new PointerScope()) {
            indices = repeated(sorted.stream().mapToInt(Entry::column).toArray(), images, columns)
                    .retainReference();
            offsets = repeated(Arrays.copyOf(begins, rows), images, entries).retainReference();
            values = Tensor.create(sorted.stream().mapToDouble(Entry::value).toArray())
                    .to(type)
                    .repeat(images)
                    .retainReference();
        }
    }

    /** Repeats positions for each image, shifted by {@code step} from one to the next. */
    private static Tensor repeated(int[] positions, int images, int step) {
        Tensor shifts = arange(new Scalar(images)).mul(new Scalar(step)).unsqueeze(1);
        return shifts.add(Tensor.create(positions)).flatten().to(ScalarType.Int);
    }

    /** Maps a contiguous tensor, [images x columns, channels] with any leading axes, to [images x rows, channels]. */
    Tensor apply(Tensor pixels) {
        Tensor flat = pixels.view(-1, pixels.size(-1));
        long images = flat.size(0) / columns;
        return embedding_bag(
                        flat,
                        indices.narrow(0, 0, images * entries),
                        offsets.narrow(0, 0, images * rows),
                        false,
                        SUM,
                        false,
                        new TensorOptional(values.narrow(0, 0, images * entries)),
                        false)
                .get0();
    }
}
