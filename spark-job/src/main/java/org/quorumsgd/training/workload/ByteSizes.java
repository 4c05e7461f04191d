package org.quorumsgd.training.workload;

import java.util.Locale;

/** Sizes as one reads them. */
public final class ByteSizes {
    private ByteSizes() {}

    public static String text(long bytes) {
        return bytes < 1 << 20
                ? String.format(Locale.ROOT, "%.1f KiB", bytes / 1024.0)
                : String.format(Locale.ROOT, "%.1f MiB", bytes / 1048576.0);
    }
}
