package org.quorumsgd.platform.compat;

import java.io.IOException;
import java.util.Map;

/** Answers GET requests without knowing servlets, whose package Spark 4 has renamed. */
public interface WebResource {
    /**
     * Answers one.
     *
     * @param path below the resource's own, from the slash on
     * @param parameters of the query, by name
     */
    Answer get(String path, Map<String, String[]> parameters) throws IOException;

    /** Its body is sent in UTF-8. */
    record Answer(int status, Map<String, String> headers, String body) {}
}
