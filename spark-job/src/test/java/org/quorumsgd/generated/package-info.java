/** Tables as people have them, made from a seed, and the test that takes them through the commands. */
@NullMarked
package org.quorumsgd.generated;

import org.jspecify.annotations.NullMarked;
