package org.quorumsgd.evaluation;

import java.util.List;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.ModelQuestion;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.agent.Predictor;
import org.quorumsgd.ensemble.Agents;
import org.quorumsgd.task.Link;
import org.quorumsgd.task.NetworkLoss;
import org.quorumsgd.task.Targets;
import org.quorumsgd.task.Task;
import org.quorumsgd.vector.HeapVector;

/**
 * Fits the biases of a table network's outputs to all training rows. The rate of a rare event hardly shows in the loss, so a model that was
 * selected early keeps the noise of its last minibatches there, and dropout lowers it.
 *
 * <p>Where an output is a logarithm or a logit, its gradient is a predicted part less an observed one. The bias moves by the logarithm of their
 * sums' ratio, which is one step of iterative scaling (Darroch &amp; Ratcliff 1972). That is exact for a logarithm, nearly so for a rare class,
 * and otherwise too short, so it does not raise a network's training loss.
 */
public final class Levelling {
    private Levelling() {}

    /** Returns whether the outputs stand for rates. Other numbers have a level that their loss shows well. */
    public static boolean suits(Task task) {
        return task.loss().link() != Link.IDENTITY;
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
            double predicted = 0;
            double observed = 0;
            for (double[][] answer : answers) {
                predicted += answer[output][0];
                observed += answer[output][1];
            }
            float shift = (float) StrictMath.log(observed / predicted);
            shifts[output] = Float.isFinite(shift) ? shift : 0; // a class may have no training row
        }
        int begin = bias;
        return Model.ensembleOf(model.members(dimension).stream()
                .map(member -> shifted(member, begin, shifts))
                .toList());
    }

    private static Model shifted(Model member, int begin, float[] shifts) {
        float[] parameters = member.parameters().hostValues().clone();
        for (int output = 0; output < shifts.length; output++) {
            parameters[begin + output] += shifts[output];
        }
        return new Model(HeapVector.owning(parameters), member.statistics());
    }

    /** Asks for the weighted sums of the predicted and the observed part of each output's gradient. */
    private record Parts(Model model, Task task) implements ModelQuestion<double[][]> {
        @Override
        public double[][] answer(Objective objective) {
            double[][] sums = new double[task.loss().outputs()][2];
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
                sums[output][0] += targets.weight(example) * predicted;
                sums[output][1] += targets.weight(example) * observed;
            }
        }
    }
}
