package org.quorumsgd.event;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.io.Serializable;
import org.apache.spark.scheduler.SparkListenerEvent;

/**
 * The state of a batch, which replaces the one before it. The last one of an application has {@code ended}, unless the driver was killed.
 *
 * @param batchId the name of its directory
 * @param report the path of its report, which is written when it ends
 * @param seconds since this application began to train it
 * @param toDo the number of runs that this application trains
 * @param page the JSON that the batch's page draws
 * @param logEvent whether the event log keeps it; most updates are only for the live UI
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record BatchUpdated(
        String batchId, String report, double seconds, int toDo, boolean ended, String page, boolean logEvent)
        implements SparkListenerEvent, Serializable {}
