package org.quorumsgd.model.evaluation;

import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.ModelQuestion;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.agent.Predictor;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.ModelPreset;
import org.quorumsgd.config.SelectionMetric;
import org.quorumsgd.config.SplitBy;
import org.quorumsgd.ensemble.Agents;
import org.quorumsgd.model.task.Link;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.model.task.Squared;
import org.quorumsgd.model.task.Targets;
import org.quorumsgd.model.task.Task;
import org.quorumsgd.vector.ShiftedVector;

/**
 * Fits the biases of a table network's outputs to all training rows. The rate of a rare event hardly shows in the loss, so a model that was
 * selected early keeps the noise of its last minibatches there, and dropout lowers it.
 *
 * <p>An output's gradient is a predicted part less an observed one. Its bias moves by the difference of their means after the link, which is one
 * step of iterative scaling (Darroch &amp; Ratcliff 1972). That is exact for a number or a logarithm, nearly so for a rare class, and otherwise too
 * short, so it does not raise a network's training loss.
 */
public final class Levelling {
    private static final int PREDICTED = 0;
    private static final int OBSERVED = 1;
    private static final int WEIGHT = 2;

    /** A level is the best one for the loss, and could undo a selection by these. */
    private static final Set<SelectionMetric> OTHER_AIMS = EnumSet.of(
            SelectionMetric.ACCURACY, SelectionMetric.BALANCED_ACCURACY, SelectionMetric.MACRO_F1, SelectionMetric.MAE);

    private Levelling() {}

    /**
     * Returns whether a run is to be levelled: one of the table preset that predicts means, and beside whose training another pass is short.
     *
     * @param epochs those that it has trained, over all groups
     */
    public static boolean suits(Configuration configuration, Task task, double epochs) {
        return configuration.value(Keys.MODEL_PRESET) == ModelPreset.TABLE
                && (task.loss().link() != Link.IDENTITY || task.loss().ofLabel() instanceof Squared)
                && !OTHER_AIMS.contains(configuration.value(Keys.SELECTION_METRIC))
                // A final training ends at the selected epoch, which may be early.
                && (2 * epochs >= configuration.value(Keys.GROUPS)
                        || configuration.value(Keys.DATA_SPLIT_BY).equals(Optional.of(SplitBy.NONE)));
    }

    /**
     * Returns the model with the same shifts in each of its members. It takes one pass over the training rows.
     *
     * @param blocks of one member; the last bias with the outputs' length is added to them
     */
    public static Model of(Model model, Task task, List<ParameterBlock> blocks, Agents agents) {
        int outputs = task.loss().outputs();
        int bias = -1;
        int dimension = 0;
        for (ParameterBlock block : blocks) {
            bias = block.name().endsWith("bias") && block.length() == outputs ? dimension : bias;
            dimension += block.length();
        }
        if (bias < 0) {
            return model;
        }
        List<double[][]> answers = agents.ask("level of the predictions", new Parts(model, task));
        float[] shifts = new float[outputs];
        for (int output = 0; output < outputs; output++) {
            double[] sums = new double[WEIGHT + 1];
            for (double[][] answer : answers) {
                for (int part = 0; part < sums.length; part++) {
                    sums[part] += answer[output][part];
                }
            }
            Link link = task.loss().link();
            float shift = (float)
                    (linked(link, sums[OBSERVED] / sums[WEIGHT]) - linked(link, sums[PREDICTED] / sums[WEIGHT]));
            shifts[output] = Float.isFinite(shift) ? shift : 0; // a class may have no training row
        }
        int begin = bias;
        return Model.ensembleOf(model.members(dimension).stream()
                .map(member -> new Model(ShiftedVector.of(member.parameters(), begin, shifts), member.statistics()))
                .toList());
    }

    private static double linked(Link link, double mean) {
        return switch (link) {
            case IDENTITY -> mean;
            case LOG, SOFTMAX -> StrictMath.log(mean);
            case LOGIT -> StrictMath.log(mean / (1 - mean));
        };
    }

    /** Asks for the weighted sums of the predicted and the observed part of each output's gradient, and for the weights' own. */
    private record Parts(Model model, Task task) implements ModelQuestion<double[][]> {
        @Override
        public double[][] answer(Objective objective) {
            double[][] sums = new double[task.loss().outputs()][WEIGHT + 1];
            objective.predictTraining(model, batch -> add(batch, sums));
            return sums;
        }

        private void add(Predictor.Batch batch, double[][] sums) {
            NetworkLoss loss = task.loss();
            Targets targets = new Targets(batch.targets(), batch.weights());
            boolean hasClasses = loss.link() == Link.SOFTMAX;
            float[] outputs = FinalEvaluation.outputs(task, batch);
            float[] gradient = new float[outputs.length];
            for (int at = 0; at < outputs.length; at++) {
                int example = at / sums.length;
                int output = at % sums.length;
                double predicted = outputs[at];
                double observed = batch.targets()[example] == output ? 1 : 0;
                if (!hasClasses) {
                    loss.of(outputs, at, 0, gradient);
                    predicted = gradient[at];
                    loss.of(outputs, at, batch.targets()[at], gradient);
                    observed = predicted - gradient[at];
                }
                sums[output][PREDICTED] += targets.weight(example) * predicted;
                sums[output][OBSERVED] += targets.weight(example) * observed;
                sums[output][WEIGHT] += targets.weight(example);
            }
        }
    }
}
