/** The backend in plain Java, which computes the table preset with the same bits on every processor. This package is internal. */
@NullMarked
package org.quorumsgd.cpu;

import org.jspecify.annotations.NullMarked;
