/**
 * What the nights of a batch have brought, one after another, and what changed for the worse.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.report.nights;

import org.jspecify.annotations.NullMarked;
