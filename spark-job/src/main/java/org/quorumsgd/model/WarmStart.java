package org.quorumsgd.model;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.learning.Network;
import org.quorumsgd.vector.HeapVector;

/**
 * Where agents start that go on from a finished run: each array of their network is the run's array of the same name and length. In the
 * last layer, whose arrays hold one part a class after another, each class gets the part of the class of its name. What the run does not
 * have starts as it would without it.
 *
 * @param model of all agents
 * @param notes what was not matched, in words; none where everything was
 */
public record WarmStart(Model model, List<String> notes) implements Serializable {
    private record Part(int offset, int length) {}

    /**
     * Matches a network with the model of a run.
     *
     * @param classes names of the network's outputs; none where outputs are numbers
     */
    public static WarmStart of(TrainedModel run, Network network, List<String> classes) {
        AgentState fresh = network.start(0);
        float[] from = run.model().parameters().hostValues();
        float[] to = fresh.position().hostValues().clone();
        Map<String, Part> known = new HashMap<>();
        int offset = 0;
        for (ParameterBlock block : run.network().blocks()) {
            known.put(block.name(), new Part(offset, block.length()));
            offset += block.length();
        }
        List<ParameterBlock> blocks = network.blocks();
        String last = layer(blocks.get(blocks.size() - 1).name());
        boolean sameClasses = run.classes().equals(classes);
        List<String> notes = new ArrayList<>();
        int at = 0;
        for (ParameterBlock block : blocks) {
            Part part = known.get(block.name());
            if (part == null) {
                notes.add(block.name() + " is not in the run");
            } else if (!sameClasses
                    && layer(block.name()).equals(last)
                    && isByClass(run.classes(), part.length, classes, block.length())) {
                copyByClass(run.classes(), from, part, classes, to, at, block.length());
            } else if (part.length == block.length()) {
                System.arraycopy(from, part.offset, to, at, part.length);
            } else {
                notes.add(block.name() + " has " + block.length() + " numbers and " + part.length + " in the run");
            }
            at += block.length();
        }
        List<String> added =
                classes.stream().filter(name -> !run.classes().contains(name)).toList();
        if (!added.isEmpty()) {
            notes.add("classes that the run does not know: " + String.join(", ", added));
        }
        boolean sameStatistics =
                run.model().statistics().length() == fresh.statistics().length();
        if (!sameStatistics) {
            notes.add("running statistics");
        }
        Model model =
                new Model(HeapVector.owning(to), sameStatistics ? run.model().statistics() : fresh.statistics());
        return new WarmStart(model, List.copyOf(notes));
    }

    /** Whether both arrays have as many numbers for a class. */
    private static boolean isByClass(List<String> from, int fromLength, List<String> to, int toLength) {
        return !from.isEmpty()
                && !to.isEmpty()
                && fromLength % from.size() == 0
                && toLength % to.size() == 0
                && fromLength / from.size() == toLength / to.size();
    }

    private static void copyByClass(
            List<String> fromClasses, float[] from, Part part, List<String> toClasses, float[] to, int at, int length) {
        int each = length / toClasses.size();
        for (int c = 0; c < toClasses.size(); c++) {
            int known = fromClasses.indexOf(toClasses.get(c));
            if (known >= 0) {
                System.arraycopy(from, part.offset + known * each, to, at + c * each, each);
            }
        }
    }

    /** {@code 3} of {@code 3_W}, {@code features.0} of {@code features.0.weight}. */
    private static String layer(String block) {
        return block.substring(0, Math.max(block.lastIndexOf('_'), block.lastIndexOf('.')) + 1);
    }

    /** The network with this start. */
    public Network of(Network network) {
        return new StartedNetwork(network, model);
    }
}
