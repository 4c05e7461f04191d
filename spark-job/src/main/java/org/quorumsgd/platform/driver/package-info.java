/**
 * The process in which a command runs: its exit code, signals, versions and event logs, the models that it broadcasts, and its end on YARN.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.platform.driver;

import org.jspecify.annotations.NullMarked;
