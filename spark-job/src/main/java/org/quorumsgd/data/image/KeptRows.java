package org.quorumsgd.data.image;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Keeps grey images of bytes as an IDX file's pass brings them, while they fit; of other files none. */
final class KeptRows implements IdxFile.Body {
    private final List<byte[]> rows = new ArrayList<>();
    private final ByteArrayOutputStream row = new ByteArrayOutputStream();
    private boolean isKeeping = true;

    @Override
    public void accept(IdxFile header, byte[] buffer, int length) {
        int pixels = header.recordBytes();
        isKeeping &= header.type() == IdxFile.Type.UNSIGNED_BYTE
                && header.extents().size() == 3
                && KeptSource.fits((long) rows.size() * pixels);
        if (!isKeeping) {
            rows.clear();
            return;
        }
        for (int from = 0; from < length; ) {
            int part = Math.min(length - from, pixels - row.size());
            row.write(buffer, from, part);
            from += part;
            if (row.size() == pixels) {
                rows.add(row.toByteArray());
                row.reset();
            }
        }
    }

    /** All images of the file; null where they are not kept. */
    @Nullable
    ImageSamples samples(ImageShape shape, int[] labels) {
        return isKeeping ? ImageSamples.ofBytes(shape, rows.toArray(new byte[0][]), labels) : null;
    }
}
