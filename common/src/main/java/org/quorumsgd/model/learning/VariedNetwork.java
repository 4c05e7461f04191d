package org.quorumsgd.model.learning;

import java.util.BitSet;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.config.GroupVariant;
import org.quorumsgd.model.features.BinnedNumber;
import org.quorumsgd.model.features.CalendarPart;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.features.Transform;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.network.Layer;
import org.quorumsgd.vector.HeapVector;

/**
 * A table's network whose groups are {@link GroupVariant}s. A group without bins starts with their weights and gates at 0. Each is a factor in the
 * other's gradient, so both stay 0, and all groups have one architecture.
 *
 * @param ofGroups the networks with each group's regularisation
 * @param bins the parameters that such a group leaves out
 */
public record VariedNetwork(Network network, List<GroupVariant> variants, List<Network> ofGroups, BitSet bins)
        implements ForwardingNetwork {

    /** Returns the weights and gates of the bins of all numbers. Dates keep theirs, and so do numbers with gaps, whose indicator has the same gate. */
    public static BitSet binsOf(Architecture architecture, Preprocessing preprocessing) {
        BitSet bins = new BitSet();
        for (Layer layer : architecture.layers()) {
            if (!layer.inputs().contains(Preprocessing.LOOKUPS)) {
                continue;
            }
            int weight = layer.parameter("weight").offset();
            int gate = layer.parameter("gate").offset();
            for (Column column : preprocessing.allColumns()) {
                Iterator<BinnedNumber> numbers = column.transform() instanceof Transform.Bins own
                                && own.binned().stream().allMatch(number -> number.part() == CalendarPart.NONE)
                        ? own.binned().stream()
                                .filter(number -> number.lookups() > 0)
                                .iterator()
                        : Collections.emptyIterator();
                for (int rows : column.transform().lookupGroups()) {
                    boolean isNumber = numbers.hasNext() && !numbers.next().gaps();
                    bins.set(gate++, isNumber);
                    bins.set(weight, weight + rows * layer.size(), isNumber);
                    weight += rows * layer.size();
                }
            }
        }
        return bins;
    }

    @Override
    public Network ofAgent(int agent) {
        return ofGroups.get(agent % ofGroups.size());
    }

    @Override
    public AgentState start(int agent) {
        AgentState start = network.start(agent);
        if (variants.get(agent % variants.size()).hasBins()) {
            return start;
        }
        float[] parameters = start.position().hostValues().clone();
        bins.stream().forEach(j -> parameters[j] = 0);
        return new AgentState(agent, 0, HeapVector.owning(parameters), start.velocity(), start.statistics());
    }
}
