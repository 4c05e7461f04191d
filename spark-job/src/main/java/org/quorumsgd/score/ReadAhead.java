package org.quorumsgd.score;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.apache.spark.rdd.InputFileBlockHolder$;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.unsafe.types.UTF8String;
import org.jspecify.annotations.Nullable;

/** A partition's rows, which are read batch by batch. Each is handed on with the file that it came from, for {@code input_file_name()}. */
final class ReadAhead {
    private final Iterator<InternalRow> rows;
    private final List<InternalRow> batch = new ArrayList<>();
    private final List<Source> sources = new ArrayList<>();
    private Source reading = Source.current();
    private Source shown = reading;
    private int next;
    /** The first row of the next batch, if it has been read. */
    private @Nullable InternalRow held;

    /** Spark keeps it in the thread. */
    private record Source(UTF8String path, long start, long length) {
        static Source current() {
            InputFileBlockHolder$ holder = InputFileBlockHolder$.MODULE$;
            return new Source(holder.getInputFilePath(), holder.getStartOffset(), holder.getLength());
        }
    }

    ReadAhead(Iterator<InternalRow> rows) {
        this.rows = rows;
    }

    /**
     * Returns the next batch, which is empty at the end.
     *
     * @param wantsMore gets each of its rows
     */
    List<InternalRow> read(Predicate<InternalRow> wantsMore) {
        return read(wantsMore, null);
    }

    /** @param areTogether keeps a row in the batch of its predecessor */
    List<InternalRow> read(
            Predicate<InternalRow> wantsMore, @Nullable BiPredicate<InternalRow, InternalRow> areTogether) {
        show(reading);
        batch.clear();
        sources.clear();
        next = 0;
        boolean goesOn = true;
        while ((goesOn || areTogether != null) && (held != null || rows.hasNext())) {
            InternalRow row = held != null ? held : rows.next().copy();
            held = null;
            if (!goesOn && areTogether != null && !areTogether.test(batch.get(batch.size() - 1), row)) {
                held = row;
                break;
            }
            batch.add(row);
            sources.add(Source.current());
            goesOn &= wantsMore.test(row);
        }
        reading = Source.current();
        shown = reading;
        return batch;
    }

    /** Returns the place in the batch of the row that {@link #take} returns next. */
    int place() {
        return next;
    }

    boolean isUsedUp() {
        return next == batch.size();
    }

    InternalRow take() {
        show(sources.get(next));
        return batch.get(next++);
    }

    private void show(Source source) {
        if (!source.equals(shown)) {
            shown = source;
            InputFileBlockHolder$.MODULE$.set(source.path.toString(), Math.max(0, source.start), source.length);
        }
    }
}
