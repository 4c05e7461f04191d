package org.quorumsgd.training.workload;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.quorumsgd.backend.python.Layout;
import org.quorumsgd.backend.python.OptimiserTraits;
import org.quorumsgd.backend.python.Trial;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.quorum.Merging;
import org.quorumsgd.run.Safetensors;

/** Finds the tensors of a PyTorch model of which the agents' plain mean would be wrong. */
final class PythonMerging {
    private PythonMerging() {}

    /**
     * SGD's mean is not diluted, and a stretched move could leave the optimiser's bounds. The agents of EASGD do not begin near the quorum variable.
     * A sparse embedding counts in any case, because a filter would go on moving rows that no agent uses.
     */
    static Merging of(Configuration configuration, Trial.Findings findings) {
        OptimiserTraits traits = findings.traits();
        boolean dilutes = OwnOptimiser.isUsed(configuration)
                ? traits.adaptive() && !traits.projects()
                : configuration.value(Keys.OPTIMISER_NAME).isAdam();
        Layout layout = findings.layout();
        return configuration.value(Keys.AGENTS) == 1
                ? Merging.MEAN
                : new Merging(
                        spans(
                                layout.parameters(),
                                name -> (dilutes || findings.sparse().contains(name))
                                        && (!configuration.steersGain() || configuration.pullsAllTheWay())
                                        && findings.embeddings().contains(name)),
                        Stream.concat(
                                        spans(
                                                layout.buffers(),
                                                name -> !name.endsWith("running_mean") && !name.endsWith("running_var"))
                                                .stream(),
                                        Stream.of(
                                                new Merging.Span(layout.remaindersBegin(), layout.statisticsLength())))
                                .toList());
    }

    private static List<Merging.Span> spans(List<Safetensors.Tensor> tensors, Predicate<String> isWanted) {
        List<Merging.Span> spans = new ArrayList<>();
        int begin = 0;
        for (Safetensors.Tensor tensor : tensors) {
            int end = begin + Math.toIntExact(tensor.length());
            if (isWanted.test(tensor.name())) {
                spans.add(new Merging.Span(begin, end));
            }
            begin = end;
        }
        return spans;
    }
}
