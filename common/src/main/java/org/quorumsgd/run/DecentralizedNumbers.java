package org.quorumsgd.run;

import java.util.List;

/**
 * What a checkpoint of agents without a server has beside that of any run: the numbers of {@code decentralized.DecentralizedState}, under
 * its names.
 *
 * @param parcels that are under way or wait to be collected, each once; the vector of the i-th is {@code parcel-0000i.npy}
 * @param inboxes of the agents: indices of parcels, in order of arrival
 */
public record DecentralizedNumbers(
        List<Agent> agents,
        List<Parcel> parcels,
        List<Delivery> underWay,
        List<List<Integer>> inboxes,
        List<List<Long>> known,
        List<List<Long>> carried) {

    /** An agent and its last step. */
    public record Agent(
            long step,
            List<Long> contained,
            int summed,
            boolean atWork,
            double due,
            int lastStaleness,
            double trainLoss,
            double gradientNorm,
            double updateNorm,
            double seconds)
            implements ReportNumbers {
        public Agent {
            contained = List.copyOf(contained);
        }
    }

    /** What an agent has broadcast, without its vector. */
    public record Parcel(int origin, long number, int gradients) {}

    /** A parcel, by its index, on a link. */
    public record Delivery(double time, long order, int from, int to, int parcel) {}

    public DecentralizedNumbers {
        agents = List.copyOf(agents);
        parcels = List.copyOf(parcels);
        underWay = List.copyOf(underWay);
        inboxes = inboxes.stream().map(List::copyOf).toList();
        known = known.stream().map(List::copyOf).toList();
        carried = carried.stream().map(List::copyOf).toList();
    }
}
