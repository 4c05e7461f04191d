package org.quorumsgd.data;

import java.util.List;

/**
 * What the targets of examples stand for.
 *
 * @param classes the names of the classes; empty if targets are numbers
 * @param mean a numeric label is mean + scale * target
 */
public record Labels(List<String> classes, double mean, double scale) {}
