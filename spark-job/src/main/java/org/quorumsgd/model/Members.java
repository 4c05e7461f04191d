package org.quorumsgd.model;

import java.util.Arrays;
import org.quorumsgd.network.Architecture;
import org.quorumsgd.network.ParameterSpec;
import org.quorumsgd.vector.Vector;

/**
 * The networks of a model, which all have one description. An ensemble has several, whose vectors lie one after another.
 *
 * @param count k, which is 1 unless the model is an ensemble
 */
@SuppressWarnings("ArrayRecordComponent") // the arrays are a model's own, and no one compares members
record Members(Architecture architecture, int count, float[] parameters, float[] statistics) {
    static Members of(Architecture architecture, Vector parameters, Vector statistics) {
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
    static String name(int member, int count, ParameterSpec spec) {
        return count == 1 ? spec.name() : "members." + member + "." + spec.name();
    }

    /** Returns a copy of a member's array. */
    float[] values(int member, ParameterSpec spec) {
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

    private int begin(int member, ParameterSpec spec) {
        return member * (vector(spec).length / count) + spec.offset();
    }
}
