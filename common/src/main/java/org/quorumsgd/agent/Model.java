package org.quorumsgd.agent;

import java.io.Serializable;
import java.util.List;
import java.util.stream.IntStream;
import org.quorumsgd.vector.JoinedVector;
import org.quorumsgd.vector.Vector;

/**
 * A model that can be evaluated. With k times the parameters of its problem it is an ensemble: it holds k members one after another and
 * averages their predictions.
 *
 * @param parameters shape (k n,)
 * @param statistics running statistics (batch norm), shape (k m,)
 */
public record Model(Vector parameters, Vector statistics) implements Serializable {
    /** Joins models of one size into an ensemble, without copying them. */
    public static Model ensembleOf(List<Model> members) {
        return new Model(
                JoinedVector.of(members.stream().map(Model::parameters).toList()),
                JoinedVector.of(members.stream().map(Model::statistics).toList()));
    }

    /** Returns the members, each of which has {@code dimension} parameters. A model that is no ensemble is its only member. */
    public List<Model> members(int dimension) {
        if (parameters.length() == dimension) {
            return List.of(this);
        }
        if (parameters.length() == 0 || parameters.length() % dimension != 0) {
            throw new IllegalArgumentException("Invalid number of parameters: " + parameters.length()
                    + " (expected a multiple of " + dimension + ")");
        }
        int count = parameters.length() / dimension;
        List<Vector> ownParameters = JoinedVector.split(parameters, count);
        List<Vector> ownStatistics = JoinedVector.split(statistics, count);
        return IntStream.range(0, count)
                .mapToObj(i -> new Model(ownParameters.get(i), ownStatistics.get(i)))
                .toList();
    }
}
