package org.quorumsgd.backend.start;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.backend.saved.TrainedModel;
import org.quorumsgd.model.learning.Network;
import org.quorumsgd.run.QuorumHash;
import org.quorumsgd.vector.HeapVector;

/**
 * The start of agents that continue from a finished run. Each array of their network is the run's array of the same name and length. In the
 * last layer each output gets the weights of the output of its name. Whatever the run lacks starts as it would without the run.
 *
 * @param members the models to start from; the agents of group g start from member g mod k
 * @param groups the number of groups, of which agent i is in group i mod groups
 * @param notes what could not be taken over, in words
 */
public record WarmStart(List<Model> members, int groups, List<String> notes) implements Serializable {
    /**
     * Matches a network with the model of a run, array by array.
     *
     * @param classes the names of the network's outputs; none if it predicts a number
     */
    public static WarmStart of(TrainedModel run, Network network, List<String> classes, int groups) {
        return of(run, network, network.blocks(), classes, groups, unchanged(run));
    }

    static Source unchanged(TrainedModel run) {
        List<ParameterBlock> blocks = run.network().blocks();
        return (member, fresh) -> arrays(blocks, member);
    }

    /** Gives the arrays of one of the run's members, under the names that they have in the new network. */
    @FunctionalInterface
    interface Source {
        /** @param fresh the parameters with which the new network would start without the run */
        Map<String, float[]> arrays(float[] member, float[] fresh);
    }

    static WarmStart of(
            TrainedModel run,
            Network network,
            List<ParameterBlock> blocks,
            List<String> classes,
            int groups,
            Source source) {
        return of(run, network, blocks, new Outputs(run.classes(), classes, classes), groups, source);
    }

    /** The names by which the outputs of the run and of the new network are matched, and the classes of the latter. */
    record Outputs(List<String> earlier, List<String> later, List<String> classes) {}

    static WarmStart of(
            TrainedModel run,
            Network network,
            List<ParameterBlock> blocks,
            Outputs outputs,
            int groups,
            Source source) {
        AgentState fresh = network.start(0);
        List<Model> saved = run.model().members(run.network().dimension());
        Set<String> notes = new LinkedHashSet<>();
        List<Model> members = new ArrayList<>();
        boolean sameStatistics =
                saved.get(0).statistics().length() == fresh.statistics().length();
        for (Model member : saved.subList(0, Math.min(saved.size(), groups))) {
            float[] parameters = fresh.position().hostValues().clone();
            copy(
                    source.arrays(member.parameters().hostValues(), parameters),
                    outputs.earlier(),
                    blocks,
                    outputs.later(),
                    parameters,
                    notes);
            float[] statistics = (sameStatistics ? member.statistics() : fresh.statistics()).hostValues();
            members.add(new Model(HeapVector.owning(parameters), HeapVector.owning(statistics)));
        }
        List<String> added = outputs.classes().stream()
                .filter(name -> !run.classes().contains(name))
                .toList();
        if (!added.isEmpty()) {
            notes.add("classes that the run does not know: " + String.join(", ", added));
        }
        if (!sameStatistics) {
            notes.add("running statistics");
        }
        if (saved.size() > groups) {
            notes.add((saved.size() - groups) + " of the ensemble's " + saved.size() + " members, because groups = "
                    + groups);
        }
        return new WarmStart(List.copyOf(members), groups, List.copyOf(notes));
    }

    /** Cuts a parameter vector into its arrays. */
    static Map<String, float[]> arrays(List<ParameterBlock> blocks, float[] parameters) {
        Map<String, float[]> arrays = new HashMap<>();
        int offset = 0;
        for (ParameterBlock block : blocks) {
            arrays.put(block.name(), Arrays.copyOfRange(parameters, offset, offset + block.length()));
            offset += block.length();
        }
        return arrays;
    }

    private static void copy(
            Map<String, float[]> arrays,
            List<String> knownClasses,
            List<ParameterBlock> blocks,
            List<String> classes,
            float[] to,
            Set<String> notes) {
        String last = layer(blocks.get(blocks.size() - 1).name());
        int at = 0;
        for (ParameterBlock block : blocks) {
            float[] from = arrays.get(block.name());
            if (from == null) {
                notes.add(block.name() + " is not in the run");
            } else if (layer(block.name()).equals(last)
                    && isByClass(knownClasses, from.length, classes, block.length())) {
                int each = block.length() / classes.size();
                for (int c = 0; c < classes.size(); c++) {
                    int known = knownClasses.indexOf(classes.get(c));
                    if (known >= 0) {
                        System.arraycopy(from, known * each, to, at + c * each, each);
                    }
                }
            } else if (from.length == block.length()) {
                System.arraycopy(from, 0, to, at, from.length);
            } else {
                notes.add(block.name() + " has " + block.length() + " numbers and " + from.length + " in the run");
            }
            at += block.length();
        }
    }

    /** Returns whether the classes differ and both arrays have equally many numbers for a class. */
    private static boolean isByClass(List<String> from, int fromLength, List<String> to, int toLength) {
        return !from.equals(to)
                && !from.isEmpty()
                && !to.isEmpty()
                && fromLength % from.size() == 0
                && toLength % to.size() == 0
                && fromLength / from.size() == toLength / to.size();
    }

    /** Returns {@code 3_} for {@code 3_W}, and {@code features.0.} for {@code features.0.weight}. */
    private static String layer(String block) {
        return block.substring(0, Math.max(block.lastIndexOf('_'), block.lastIndexOf('.')) + 1);
    }

    /** Returns the same start with more notes in front of its own. */
    WarmStart noting(List<String> more) {
        return new WarmStart(
                members, groups, Stream.concat(more.stream(), notes.stream()).toList());
    }

    /** Returns the SHA-256 of the members' parameters, one after another. */
    public String sha256() {
        return QuorumHash.sha256(Model.ensembleOf(members).parameters().hostValues());
    }

    /** Returns the network with this start. */
    public Network of(Network network) {
        return new StartedNetwork(network, members, groups);
    }
}
