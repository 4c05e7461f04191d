package org.quorumsgd.engine;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.spark.ExecutorAllocationClient;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.status.api.v1.ExecutorSummary;
import org.apache.spark.storage.BlockManagerId;
import org.apache.spark.storage.BlockManagerMaster;
import org.quorumsgd.platform.resources.GrantedCompute;
import scala.collection.JavaConverters;

/** The executors that Spark can send a task to now; none in local mode. */
final class LivingExecutors implements Supplier<List<Placement.Executor>> {
    private static final long POLL_MILLIS = 20;
    private static final long MOST_POLLS = 500;

    private final JavaSparkContext context;
    private final boolean keepsLeaving;
    private List<Placement.Executor> known = List.of();

    /**
     * Waits for those that Spark counts as registered; it does before they are ready.
     *
     * @param keepsLeaving whether an executor that was listed stays so while it is decommissioned
     */
    LivingExecutors(JavaSparkContext context, boolean keepsLeaving) {
        this.context = context;
        this.keepsLeaving = keepsLeaving;
        try {
            for (int poll = 0; poll < MOST_POLLS && get().size() < active().size(); poll++) {
                Thread.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public synchronized List<Placement.Executor> get() {
        Set<String> active = active();
        if (!active.equals(known.stream().map(Placement.Executor::id).collect(Collectors.toSet()))) {
            Map<String, Integer> slots = slots();
            BlockManagerMaster master = context.env().blockManager().master();
            BlockManagerId driver = context.env().blockManager().blockManagerId();
            Stream<Placement.Executor> peers = JavaConverters.seqAsJavaList(master.getPeers(driver)).stream()
                    .filter(executor ->
                            active.contains(executor.executorId()) && slots.containsKey(executor.executorId()))
                    .map(executor -> new Placement.Executor(
                            executor.host(), executor.executorId(), slots.getOrDefault(executor.executorId(), 1)));
            // The block manager of a decommissioned executor is no longer a peer.
            known = Stream.concat(peers, known.stream().filter(executor -> isKept(executor.id())))
                    .distinct()
                    .toList();
        }
        return known;
    }

    /** Spark keeps executors that are lost or told to go in its list until it knows why; a task would wait for them. */
    private Set<String> active() {
        if (context.isLocal() || !(context.sc().schedulerBackend() instanceof ExecutorAllocationClient executors)) {
            return Set.of();
        }
        return JavaConverters.seqAsJavaList(executors.getExecutorIds()).stream()
                .filter(id -> executors.isExecutorActive(id) || isKept(id))
                .collect(Collectors.toSet());
    }

    private boolean isKept(String id) {
        return keepsLeaving
                && known.stream().anyMatch(executor -> executor.id().equals(id))
                && Decommissioning.isUnderWay(context.sc(), id);
    }

    private Map<String, Integer> slots() {
        Map<String, Integer> slots = new HashMap<>();
        GrantedCompute compute = GrantedCompute.of(context.sc().conf());
        for (ExecutorSummary executor :
                JavaConverters.seqAsJavaList(context.sc().statusStore().executorList(true))) {
            slots.put(executor.id(), compute.slots(Math.max(1, executor.maxTasks())));
        }
        return slots;
    }
}
