/**
 * The models of finished runs, applied to new rows where these are.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.score;

import org.jspecify.annotations.NullMarked;
