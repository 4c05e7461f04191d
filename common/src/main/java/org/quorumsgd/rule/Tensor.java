package org.quorumsgd.rule;

import java.io.Serializable;
import java.util.List;

/**
 * A trained tensor, whose values are the coordinates from {@code begin} until before {@code end}.
 *
 * @param name as in {@code layers.csv}
 * @param shape its extents in row-major order
 * @param isUndiluted whether it is an embedding of which {@link Slice#centre} has the whole move of rows that few agents have touched
 */
public record Tensor(String name, List<Integer> shape, int begin, int end, boolean isUndiluted)
        implements Serializable {}
