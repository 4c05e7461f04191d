package org.quorumsgd.backend.torch.winograd;

import static org.quorumsgd.backend.torch.winograd.MinimalFilter.OUTPUTS;

import java.util.ArrayList;
import java.util.List;
import org.quorumsgd.backend.torch.winograd.PixelMap.Entry;
import org.quorumsgd.backend.torch.winograd.PixelMap.Matrix;

/**
 * The tiles of 4 x 4 pixels that cover the output of a convolution of stride 1. The last ones may reach beyond its edges.
 *
 * @param height of the output in pixels, as is {@code width}
 */
record Tiling(int kernel, int padding, int height, int width) {
    MinimalFilter filter() {
        return new MinimalFilter(kernel);
    }

    int count() {
        return along(height) * along(width);
    }

    /** Returns n x n, the elements of a transformed tile. */
    int elements() {
        return filter().size() * filter().size();
    }

    Matrix ofInputs() {
        int border = kernel - 1 - 2 * padding;
        return transform(filter().ofInputs(), height + border, width + border, padding);
    }

    Matrix ofOutputs() {
        return transform(filter().ofOutputs(), height, width, 0);
    }

    private static int along(int pixels) {
        return (pixels + OUTPUTS - 1) / OUTPUTS;
    }

    /**
     * Returns the matrix, [tiles x n x n, rows x columns], that turns each tile d of an image into T d T'. Pixels outside the image are 0.
     *
     * @param transform T, [n, side of d]
     * @param margin how many pixels above and to the left of the image the first tile begins
     */
    private Matrix transform(double[][] transform, int rows, int columns, int margin) {
        int n = transform.length;
        int across = along(width);
        List<Entry> entries = new ArrayList<>();
        for (int tile = 0; tile < count(); tile++) {
            List<Entry> horizontal = shifted(transform, tile % across * OUTPUTS - margin, columns);
            for (Entry y : shifted(transform, tile / across * OUTPUTS - margin, rows)) {
                for (Entry x : horizontal) {
                    entries.add(new Entry(
                            (tile * n + y.row()) * n + x.row(),
                            y.column() * columns + x.column(),
                            y.value() * x.value()));
                }
            }
        }
        return new Matrix(count() * n * n, rows * columns, entries);
    }

    /** Returns the nonzero entries that fall on a line of pixels if the first column lies at {@code first}. */
    private static List<Entry> shifted(double[][] transform, int first, int pixels) {
        List<Entry> entries = new ArrayList<>();
        for (int row = 0; row < transform.length; row++) {
            for (int pixel = Math.max(first, 0); pixel < Math.min(first + transform[row].length, pixels); pixel++) {
                if (transform[row][pixel - first] != 0) {
                    entries.add(new Entry(row, pixel, transform[row][pixel - first]));
                }
            }
        }
        return entries;
    }
}
