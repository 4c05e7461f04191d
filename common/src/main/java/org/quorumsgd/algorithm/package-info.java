/** The synchronous algorithms, each as one coupling rule. */
@NullMarked
package org.quorumsgd.algorithm;

import org.jspecify.annotations.NullMarked;
