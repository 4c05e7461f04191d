package org.quorumsgd.ensemble;

import java.util.Arrays;
import java.util.List;
import org.quorumsgd.measure.CentreOfMass;
import org.quorumsgd.quorum.QuorumState;
import org.quorumsgd.vector.Vector;

/**
 * The vectors of a loop that belong to no agent, shape (n,). Several of them are often the same one.
 *
 * @param centre xbar
 * @param weightedCentre the agents' mean, weighted by their gains of the round to come
 * @param velocity vbar; of length 0 where velocities are not coupled
 * @param average the reported vector
 */
record CommonVectors(Vector centre, Vector weightedCentre, Vector velocity, QuorumState quorum, Vector average) {
    /**
     * With the quorum variable and the average at the centres.
     *
     * @param agents p positions, then p velocities
     * @param gains one an agent
     */
    static CommonVectors means(List<Vector> agents, double[] gains) {
        List<float[]> values = agents.stream().map(Vector::hostValues).toList();
        List<float[]> positions = values.subList(0, gains.length);
        Vector centre = CentreOfMass.of(positions);
        boolean equal = Arrays.stream(gains).allMatch(gain -> gain == gains[0]);
        Vector weighted = equal ? centre : CentreOfMass.weighted(positions, gains);
        Vector first = agents.get(gains.length);
        Vector velocity = first.length() == 0 ? first : CentreOfMass.of(values.subList(gains.length, values.size()));
        return new CommonVectors(centre, weighted, velocity, QuorumState.of(weighted), centre);
    }

    CommonVectors with(QuorumState nextQuorum, Vector nextAverage) {
        return new CommonVectors(centre, weightedCentre, velocity, nextQuorum, nextAverage);
    }

    List<Vector> list() {
        return List.of(centre, weightedCentre, velocity, quorum.quorum(), quorum.rate(), quorum.squares(), average);
    }

    static CommonVectors of(List<Vector> list) {
        return new CommonVectors(
                list.get(0),
                list.get(1),
                list.get(2),
                new QuorumState(list.get(3), list.get(4), list.get(5)),
                list.get(6));
    }
}
