package org.quorumsgd.event;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.io.Serializable;
import org.apache.spark.scheduler.SparkListenerEvent;

/**
 * The results of a run that has ended in any way but a failure, posted just before {@link RunEnded}.
 *
 * @param summary the text of {@code summary.json}
 * @param evaluation the text of {@code evaluation.json}; empty if the run has none
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record RunSummarized(String runId, String summary, String evaluation)
        implements SparkListenerEvent, Serializable {}
