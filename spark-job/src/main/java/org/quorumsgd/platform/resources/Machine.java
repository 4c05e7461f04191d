package org.quorumsgd.platform.resources;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.io.Serializable;
import java.lang.management.ManagementFactory;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.quorumsgd.platform.disk.LocalDirectories;
import org.quorumsgd.platform.disk.SpareFiles;

/**
 * What the machine or container of a JVM has.
 *
 * @param directory Spark's local one
 * @param isDiskInMemory whether that lies on a tmpfs, so that its files take memory
 */
public record Machine(double memoryBytes, String directory, double freeDiskBytes, boolean isDiskInMemory)
        implements Serializable {
    /** What cannot be found out counts as unlimited. */
    public static Machine here() {
        double memory = ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                ? system.getTotalMemorySize()
                : Double.POSITIVE_INFINITY;
        Path directory = LocalDirectories.largest();
        try {
            SpareFiles.closeAll();
            Map<String, Double> free = new HashMap<>();
            for (Path each : LocalDirectories.all()) {
                FileStore disk = Files.getFileStore(each);
                free.put(disk.name(), disk.getTotalSpace() > 0 ? disk.getUsableSpace() : Double.POSITIVE_INFINITY);
            }
            return new Machine(
                    memory,
                    directory.toString(),
                    free.values().stream().reduce(0.0, Double::sum),
                    Files.getFileStore(directory).type().equals("tmpfs"));
        } catch (IOException e) {
            return new Machine(memory, directory.toString(), Double.POSITIVE_INFINITY, false);
        }
    }
}
