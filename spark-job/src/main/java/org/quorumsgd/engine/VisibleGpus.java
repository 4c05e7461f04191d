package org.quorumsgd.engine;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;

/** Turns Spark's addresses of GPUs into the variables that make CUDA use them, within the devices that a process has inherited. */
final class VisibleGpus {
    static final String VARIABLE = "CUDA_VISIBLE_DEVICES";

    private VisibleGpus() {}

    /**
     * Returns the variables to change.
     *
     * @param wanted some of the granted addresses
     * @param granted all addresses of the executor. They are read alike, as devices of the list or as positions in it, so no two mean one GPU.
     * @param inherited the value of {@link #VARIABLE}
     * @throws InvalidInputException if they are neither
     */
    static Map<String, String> variables(List<String> wanted, List<String> granted, @Nullable String inherited) {
        if (inherited == null) {
            // Discovery scripts report the numbers of nvidia-smi, whereas CUDA's own order puts the fastest first.
            return Map.of(VARIABLE, String.join(",", wanted), "CUDA_DEVICE_ORDER", "PCI_BUS_ID");
        }
        List<String> listed = Stream.of(inherited.split(","))
                .map(String::strip)
                .takeWhile(device -> !device.isEmpty() && !device.equals("-1"))
                .toList();
        // A container may know its one GPU by another name than Spark does.
        if (listed.isEmpty() || (listed.size() == 1 && granted.size() == 1)) {
            return Map.of();
        }
        if (listed.containsAll(granted)) {
            return Map.of(VARIABLE, String.join(",", wanted));
        }
        if (granted.stream().allMatch(each -> each.matches("\\d{1,4}") && Integer.parseInt(each) < listed.size())) {
            return Map.of(
                    VARIABLE,
                    wanted.stream().map(Integer::parseInt).map(listed::get).collect(Collectors.joining(",")));
        }
        throw InvalidInputException.of("Invalid GPUs of an executor: "
                + granted.stream().sorted().collect(Collectors.joining(",")) + " (expected devices of " + VARIABLE
                + "=" + inherited + " or positions in it; the discovery script bin/gpus reports only those)");
    }
}
