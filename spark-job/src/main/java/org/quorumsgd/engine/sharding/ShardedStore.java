package org.quorumsgd.engine.sharding;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorumsgd.vector.ExactSum;
import org.quorumsgd.vector.Origins;
import org.quorumsgd.vector.SliceFunction;
import org.quorumsgd.vector.StoredVector;
import org.quorumsgd.vector.Vector;
import org.quorumsgd.vector.VectorStore;

/** Vectors in slices on the executors. Of work on them the driver gets sums and where the new slices lie. */
final class ShardedStore implements VectorStore {
    /** That a function may give. */
    private static final int MOST_VECTORS = 8;

    private final ShardTasks workers;

    private final Set<Integer> groups = new HashSet<>();

    private Set<Integer> ofAgents = Set.of();

    /** Those of the agents that the last {@link #keepOnly} would otherwise have freed. */
    private final Set<Integer> onlyOfAgents = new HashSet<>();

    ShardedStore(ShardTasks workers) {
        this.workers = workers;
    }

    @Override
    public SliceFunction.Result map(String what, List<Vector> inputs, SliceFunction function) {
        int length = inputs.get(0).length();
        int tasks = workers.tasksFor(length);
        List<Integer> fresh = newGroups(MOST_VECTORS);
        List<ShardTasks.Done<SliceTask.Made>> done =
                workers.run(what, tasks, new SliceTask(List.copyOf(inputs), function, fresh, tasks));

        List<SliceBlocks.Holder> holders =
                done.stream().map(ShardTasks.Done::holder).toList();
        List<Vector> results = Origins.results(
                done.get(0).answer().origins(),
                inputs,
                result -> new ShardedVector(fresh.get(result), 0, length, holders));
        forgetUnused(fresh, results);
        return new SliceFunction.Result(
                results, done.stream().map(each -> each.answer().sums()).reduce(List.of(), ExactSum::plus));
    }

    @Override
    public <R> List<R> wholes(String what, List<WholeWork<R>> works) {
        List<R> results = new ArrayList<>();
        while (results.size() < works.size()) {
            int first = results.size();
            workers.run(
                            what,
                            Math.min(works.size() - first, workers.tasksAtATime()),
                            task -> works.get(first + task).get())
                    .forEach(done -> results.add(done.answer()));
        }
        return results;
    }

    /** Each task reads its own slices of a stored vector that it can reach, such as a checkpoint's. Any other stays on the driver's disk. */
    @Override
    public Vector hold(Vector vector) {
        if (vector.length() == 0) {
            return vector;
        }
        int group = newGroups(1).get(0);
        if (!(vector instanceof StoredVector stored && vector instanceof Serializable)) {
            return workers.inDriver(() -> ShardedVector.leave(group, 0, vector));
        }
        int tasks = workers.tasksFor(vector.length());
        List<ShardTasks.Done<Integer>> done = workers.run("reading a checkpoint", tasks, task -> {
            stored.forSlices(task, tasks, (values, slice) -> ShardedVector.leaveSlice(group, slice, values));
            return task;
        });
        return new ShardedVector(
                group,
                0,
                vector.length(),
                done.stream().map(ShardTasks.Done::holder).toList());
    }

    @Override
    public void keepOnly(Collection<Vector> needed) {
        Set<Integer> unneeded = new HashSet<>(groups);
        unneeded.removeAll(groupsOf(needed));
        onlyOfAgents.clear();
        ofAgents.stream().filter(unneeded::contains).forEach(onlyOfAgents::add);
        unneeded.removeAll(ofAgents);
        free(unneeded);
    }

    private void free(Set<Integer> unneeded) {
        unneeded.forEach(workers::free);
        groups.removeAll(unneeded);
    }

    List<Integer> newGroups(int count) {
        List<Integer> fresh = Stream.generate(workers::newGroup).limit(count).toList();
        groups.addAll(fresh);
        return fresh;
    }

    /** Spares all executors the message that frees a group without blocks. */
    void forgetUnused(List<Integer> fresh, Collection<Vector> made) {
        Set<Integer> used = groupsOf(made);
        groups.removeIf(group -> fresh.contains(group) && !used.contains(group));
    }

    void agentsHave(Collection<Vector> vectors) {
        ofAgents = groupsOf(vectors);
        onlyOfAgents.clear();
    }

    /** Frees at once what else was kept only for the agents. */
    void agentsKeepOnly(Collection<Vector> vectors) {
        onlyOfAgents.removeAll(groupsOf(vectors));
        free(onlyOfAgents);
        agentsHave(vectors);
    }

    /** That may have blocks. */
    Set<Integer> groups() {
        return groups;
    }

    private static Set<Integer> groupsOf(Collection<Vector> vectors) {
        return vectors.stream()
                .filter(HeldVector.class::isInstance)
                .flatMap(vector -> ((HeldVector) vector).groups())
                .collect(Collectors.toSet());
    }
}
