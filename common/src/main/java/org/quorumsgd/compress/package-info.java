/** How an agent tells its position in fewer bytes. */
@NullMarked
package org.quorumsgd.compress;

import org.jspecify.annotations.NullMarked;
