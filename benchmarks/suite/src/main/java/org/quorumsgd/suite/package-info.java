/** What {@code quorum bench} measures: the comparisons, their contenders, and the command itself. */
@NullMarked
package org.quorumsgd.suite;

import org.jspecify.annotations.NullMarked;
