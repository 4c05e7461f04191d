package org.quorumsgd.ensemble;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.quorumsgd.measure.CentreOfMass;
import org.quorumsgd.quorum.QuorumState;
import org.quorumsgd.vector.JoinedVector;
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
     * @param centre of the positions
     * @param agents p positions, then p velocities
     * @param gains one an agent
     */
    static CommonVectors means(Vector centre, List<Vector> agents, double[] gains) {
        boolean equal = Arrays.stream(gains).allMatch(gain -> gain == gains[0]);
        Vector weighted = equal ? centre : CentreOfMass.weighted(values(agents.subList(0, gains.length)), gains);
        List<Vector> velocities = agents.subList(gains.length, agents.size());
        Vector velocity = velocities.get(0).length() == 0 ? velocities.get(0) : CentreOfMass.of(values(velocities));
        return new CommonVectors(centre, weighted, velocity, QuorumState.of(weighted), centre);
    }

    private static List<float[]> values(List<Vector> vectors) {
        return vectors.stream().map(Vector::hostValues).toList();
    }

    CommonVectors with(QuorumState nextQuorum, Vector nextAverage) {
        return new CommonVectors(centre, weightedCentre, velocity, nextQuorum, nextAverage);
    }

    /** Joins the vectors of several groups, without copying them. */
    static CommonVectors join(List<CommonVectors> groups) {
        List<List<Vector>> lists = groups.stream().map(CommonVectors::list).toList();
        return of(IntStream.range(0, lists.get(0).size())
                .mapToObj(i ->
                        JoinedVector.of(lists.stream().map(list -> list.get(i)).toList()))
                .toList());
    }

    /** Returns the vectors of each group, which is the inverse of {@link #join}. */
    List<CommonVectors> split(int groups) {
        List<List<Vector>> parts = list().stream()
                .map(vector -> JoinedVector.split(vector, groups))
                .toList();
        return IntStream.range(0, groups)
                .mapToObj(
                        group -> of(parts.stream().map(part -> part.get(group)).toList()))
                .toList();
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
