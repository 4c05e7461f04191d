package org.quorumsgd.cli;

import java.util.concurrent.Callable;

/** A picocli command that another jar on the class path adds to {@code quorum}, through {@link java.util.ServiceLoader}. */
public interface AddedCommand extends Callable<Integer> {}
