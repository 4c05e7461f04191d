package org.quorumsgd.rule;

import java.io.Serializable;
import java.util.List;

/**
 * A trained tensor, whose values are the coordinates from {@code begin} until before {@code end}.
 *
 * @param name as in {@code layers.csv}
 * @param shape its extents in row-major order; those of a Deeplearning4j file have only their length
 */
public record Tensor(String name, List<Integer> shape, int begin, int end) implements Serializable {}
