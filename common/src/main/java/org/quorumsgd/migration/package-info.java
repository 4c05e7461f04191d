/** Turns the JSON files of any release into today's form as they are read. No other code looks at their versions. */
@NullMarked
package org.quorumsgd.migration;

import org.jspecify.annotations.NullMarked;
