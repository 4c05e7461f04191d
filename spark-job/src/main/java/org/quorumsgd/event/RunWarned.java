package org.quorumsgd.event;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.io.Serializable;
import org.apache.spark.scheduler.SparkListenerEvent;

/** A warning of a run, as {@code warnings.txt} has it. */
@JsonIgnoreProperties(ignoreUnknown = true)
public record RunWarned(String runId, String text) implements SparkListenerEvent, Serializable {}
