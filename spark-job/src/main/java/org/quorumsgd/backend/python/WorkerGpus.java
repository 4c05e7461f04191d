package org.quorumsgd.backend.python;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Spreads the working processes of this JVM over the executor's GPUs. A worker outlives the task that starts it, and keeps its GPU. */
final class WorkerGpus {
    private static final Map<Object, String> OF_WORKERS = new HashMap<>();

    private WorkerGpus() {}

    /** Takes the GPU with the fewest workers, and of those the first. */
    static synchronized Optional<String> take(Object worker, List<String> addresses) {
        Optional<String> chosen = addresses.stream()
                .min(Comparator.comparingInt(address -> Collections.frequency(OF_WORKERS.values(), address)));
        chosen.ifPresent(address -> OF_WORKERS.put(worker, address));
        return chosen;
    }

    static synchronized void giveBack(Object worker) {
        OF_WORKERS.remove(worker);
    }
}
