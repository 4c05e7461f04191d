package org.quorumsgd.ensemble;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.quorumsgd.agent.AgentQuestion;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.GradientDifference;
import org.quorumsgd.agent.GradientProbe;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.measure.GradientNoise;
import org.quorumsgd.vector.ExactSum;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.SliceFunction;
import org.quorumsgd.vector.Slices;
import org.quorumsgd.vector.Vector;

/**
 * What only gradients tell of the agents' synchronization, measured on the probe batch where the agents stand.
 *
 * @param distortion |epsilon|, epsilon = grad f(xbar) - (1/p) sum_i grad f(x^i) (Boffi &amp; Slotine 2020, Thm. 3.2)
 * @param noise of the agents' next minibatches
 * @param centreLoss f(xbar)
 * @param meanAgentLoss (1/p) sum_i f(x^i)
 */
public record GradientMeasures(double distortion, GradientNoise noise, double centreLoss, double meanAgentLoss) {

    /** Costs each agent p + 1 gradients on its part of the probe batch and two minibatches. */
    public static GradientMeasures of(Ensemble ensemble, QuorumLoop loop) {
        List<Model> models = loop.models();
        int agents = models.size();
        List<GradientProbe.Point> points = new ArrayList<>();
        points.add(new GradientProbe.Point(new Model(loop.centre(), loop.statistics()), 1));
        for (Model model : models) {
            points.add(new GradientProbe.Point(model, -1.0 / agents));
        }
        SliceFunction.Result epsilon = SliceFunction.Result.of(List.of());
        double[] losses = new double[points.size()];
        for (int begin = 0; begin < points.size(); begin += Ensemble.MODELS_IN_A_QUESTION) {
            int end = Math.min(points.size(), begin + Ensemble.MODELS_IN_A_QUESTION);
            GradientProbe probe = new GradientProbe(new ArrayList<>(points.subList(begin, end)));
            List<Vector> terms = new ArrayList<>(epsilon.vectors());
            for (Ensemble.Probed answer : ensemble.probe("distortion on the probe batch", probe)) {
                terms.add(answer.combination());
                for (int i = begin; i < end; i++) {
                    losses[i] += answer.losses()[i - begin] / agents;
                }
            }
            epsilon = ensemble.store().map("distortion", terms, new AddMean(agents, end < points.size()));
            loop.keepBesideItsOwn(epsilon.vectors());
        }
        double agentLoss = 0;
        for (int i = 1; i <= agents; i++) {
            agentLoss += losses[i] / agents;
        }
        return new GradientMeasures(Math.sqrt(epsilon.sum(0)), noise(ensemble, loop), losses[0], agentLoss);
    }

    /** Costs each agent two minibatches. */
    static GradientNoise noise(Ensemble ensemble, QuorumLoop loop) {
        GradientNoise noise = GradientNoise.of(
                ensemble.store(),
                ensemble.probe("noise of the gradients", new Difference()).stream()
                        .map(Ensemble.Probed::combination)
                        .toList());
        loop.keepBesideItsOwn(List.of());
        return noise;
    }

    private record Difference() implements AgentQuestion<GradientProbe.Answer> {
        @Override
        public GradientProbe.Answer answer(AgentState state, Objective objective) {
            return new GradientProbe.Answer(new GradientDifference().answer(state, objective), new double[0]);
        }
    }

    /**
     * Adds the mean of the last p inputs to the sum of those before, in double precision, and tells the squared norm.
     *
     * @param carries whether more will be added: then it gives the sum as three floats a coordinate, which hold a double's 53 bits
     */
    private record AddMean(int agents, boolean carries) implements SliceFunction {
        @Override
        public Result apply(int first, List<Vector> inputs) {
            double[] sum = new double[inputs.get(0).length()];
            for (int i = 0; i < inputs.size(); i++) {
                float[] term = inputs.get(i).hostValues();
                double divisor = i < inputs.size() - agents ? 1 : agents;
                for (int j = 0; j < sum.length; j++) {
                    sum[j] += term[j] / divisor;
                }
            }
            ExactSum squares = Slices.sum(
                    sum.length,
                    (begin, end) -> Arrays.stream(sum, begin, end).reduce(0, (so, each) -> so + each * each));
            return new Result(
                    carries ? List.of(takeFloats(sum), takeFloats(sum), takeFloats(sum)) : List.of(), List.of(squares));
        }

        /** Leaves what rounding loses. */
        private static Vector takeFloats(double[] rest) {
            float[] rounded = new float[rest.length];
            for (int j = 0; j < rest.length; j++) {
                rounded[j] = (float) rest[j];
                rest[j] -= rounded[j];
            }
            return HeapVector.owning(rounded);
        }
    }
}
