/** What {@code init} finds out about a table from a sample: the task, useless columns, the split and leaks. */
@NullMarked
package org.quorumsgd.init;

import org.jspecify.annotations.NullMarked;
