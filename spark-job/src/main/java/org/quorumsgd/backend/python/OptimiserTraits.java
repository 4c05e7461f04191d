package org.quorumsgd.backend.python;

import java.io.Serializable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What {@code traits.py} finds about a model's own optimiser, which the coupling has to respect.
 *
 * @param adaptive whether the length of its steps does not follow the gradient's, as with Adam
 * @param projects whether it moves parameters even at a learning rate of 0, as into bounds
 * @param copies the keys of its state that hold a copy of their parameter
 * @param detached whether it steps a copy of the parameters that is not in its state
 * @param momentumGain the factor by which its momentum lengthens its steps; null unless it is known how to step without that
 */
public record OptimiserTraits(
        boolean adaptive,
        boolean projects,
        List<String> copies,
        boolean detached,
        @Nullable Double momentumGain) implements Serializable {
    /** Returns whether its next step undoes an exchange. Only a steered run updates the copies. */
    public boolean ignoresExchanges(boolean isSteered) {
        return detached || (!isSteered && !copies.isEmpty());
    }
}
