/**
 * The Quorum tab of Spark's UI, live and in the History Server: events go into Spark's own store, pages and JSON come out of
 * it. Knows the engine by its events only.
 *
 * <p>This package is internal, except for the two plugins (docs/api.md).
 */
@NullMarked
package org.quorumsgd.ui;

import org.jspecify.annotations.NullMarked;
