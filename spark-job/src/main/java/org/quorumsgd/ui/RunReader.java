package org.quorumsgd.ui;

import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.spark.util.kvstore.KVStore;
import org.apache.spark.util.kvstore.KVStoreIterator;
import org.apache.spark.util.kvstore.KVStoreView;

/** Reads runs and their rounds out of Spark's store, in memory or on disk. */
record RunReader(KVStore store, Withdrawals withdrawals) {
    RunReader(KVStore store) {
        this(store, Withdrawals.UNKNOWN);
    }

    Optional<BatchRow> batch() {
        return row(BatchRow.class, BatchRow.KEY);
    }

    List<RunRow> runs() {
        return read(RunRow.class, "order", view -> view).stream().map(current()).toList();
    }

    Optional<RunRow> run(String id) {
        return row(RunRow.class, id).map(current());
    }

    private UnaryOperator<RunRow> current() {
        String night = batch().map(BatchRow::batchId).orElse("");
        return run -> withdrawals.appliedTo(run, night);
    }

    /** Returns the results of a run that has ended. */
    Optional<ResultRow> result(RunRow run) {
        return run.status().equals(RunRow.RUNNING) ? Optional.empty() : row(ResultRow.class, run.runId());
    }

    List<String> warnings(RunRow run) {
        return row(WarningsRow.class, run.runId()).map(WarningsRow::texts).orElse(List.of());
    }

    private <T> Optional<T> row(Class<T> type, String id) {
        try {
            return Optional.of(store.read(type, id));
        } catch (NoSuchElementException e) {
            return Optional.empty();
        } catch (Exception e) { // KVStore declares no narrower one
            throw new IllegalStateException(e);
        }
    }

    /** The kept rounds of a run between two rounds, both included. */
    List<RoundRow> rounds(String id, long from, long to) {
        return read(
                RoundRow.class,
                "__main__",
                view -> view.parent(id).first(RoundRow.key(id, from)).last(RoundRow.key(id, to)));
    }

    private interface Narrowing<T> {
        KVStoreView<T> narrow(KVStoreView<T> view);
    }

    private <T> List<T> read(Class<T> type, String index, Narrowing<T> narrowing) {
        List<T> rows = new ArrayList<>();
        try (KVStoreIterator<T> iterator =
                narrowing.narrow(store.view(type).index(index)).closeableIterator()) {
            iterator.forEachRemaining(rows::add);
        } catch (Exception e) { // KVStore declares no narrower one
            throw new IllegalStateException(e);
        }
        return rows;
    }
}
