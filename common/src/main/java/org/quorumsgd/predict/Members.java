package org.quorumsgd.predict;

import java.io.Serializable;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.quorumsgd.agent.Model;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.network.ParameterSpec;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Vector;

/**
 * The networks of a model, which all have one description. An ensemble has several, whose vectors lie one after another.
 *
 * @param weights each member's share in the mean of the predictions, relative to the others
 */
@SuppressWarnings("ArrayRecordComponent") // the arrays are a model's own, and no one compares members
public record Members(Architecture architecture, List<Double> weights, float[] parameters, float[] statistics)
        implements Serializable {
    /** Makes so many members of equal weight. */
    public Members(Architecture architecture, int count, float[] parameters, float[] statistics) {
        this(architecture, Collections.nCopies(count, 1.0), parameters, statistics);
    }

    public int count() {
        return weights.size();
    }

    public Model model() {
        return new Model(HeapVector.owning(parameters), HeapVector.owning(statistics));
    }

    /** Returns the members that training delivers, one for each group of agents. */
    public static Members of(Architecture architecture, Vector parameters, Vector statistics) {
        int count = parameters.length() / architecture.parameterCount();
        if (count < 1
                || parameters.length() != count * architecture.parameterCount()
                || statistics.length() != count * architecture.statisticCount()) {
            throw new IllegalArgumentException("Invalid model: " + parameters.length() + " parameters and "
                    + statistics.length() + " statistics (expected one multiple of " + architecture.parameterCount()
                    + " and " + architecture.statisticCount() + ")");
        }
        return new Members(architecture, count, parameters.hostValues(), statistics.hostValues());
    }

    /** Returns the name of a member's array. An ensemble's names are those of a PyTorch {@code ModuleList} called {@code members}. */
    public static String name(int member, int count, ParameterSpec spec) {
        return count == 1 ? spec.name() : "members." + member + "." + spec.name();
    }

    /** Returns a copy of a member's array. */
    public float[] values(int member, ParameterSpec spec) {
        int begin = begin(member, spec);
        return Arrays.copyOfRange(vector(spec), begin, begin + spec.length());
    }

    /** Replaces a member's array. */
    void set(int member, ParameterSpec spec, float[] values) {
        System.arraycopy(values, 0, vector(spec), begin(member, spec), spec.length());
    }

    private float[] vector(ParameterSpec spec) {
        return spec.isStatistic() ? statistics : parameters;
    }

    /** Returns where a member's array begins in its vector. */
    int begin(int member, ParameterSpec spec) {
        return member * (vector(spec).length / count()) + spec.offset();
    }
}
