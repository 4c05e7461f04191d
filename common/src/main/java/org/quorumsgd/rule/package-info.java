/** The interface of a coupling rule, which users may implement too; see docs/rules.md. */
@NullMarked
package org.quorumsgd.rule;

import org.jspecify.annotations.NullMarked;
