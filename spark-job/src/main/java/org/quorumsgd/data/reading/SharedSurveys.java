package org.quorumsgd.data.reading;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** While it is open, its thread surveys a source only once. A command that inspects a table and then trains on it saves a scan. */
public final class SharedSurveys implements AutoCloseable {
    private static final ThreadLocal<Map<List<Object>, SurveyedTable>> OF_THREAD = new ThreadLocal<>();

    public SharedSurveys() {
        OF_THREAD.set(new HashMap<>());
    }

    /** @param key everything that the survey depends on */
    static SurveyedTable of(List<Object> key, Supplier<SurveyedTable> survey) {
        Map<List<Object>, SurveyedTable> known = OF_THREAD.get();
        return known == null ? survey.get() : known.computeIfAbsent(key, unknown -> survey.get());
    }

    @Override
    public void close() {
        OF_THREAD.remove();
    }
}
