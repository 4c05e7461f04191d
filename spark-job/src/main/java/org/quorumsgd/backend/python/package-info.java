/**
 * PyTorch models in Python worker processes: the trial before training, the agents' objective, saving and scoring.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.backend.python;

import org.jspecify.annotations.NullMarked;
