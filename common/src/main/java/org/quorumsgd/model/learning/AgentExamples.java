package org.quorumsgd.model.learning;

/**
 * What one agent holds.
 *
 * @param training the examples it draws minibatches from, in the sampler's order
 * @param trainingShare its share of them, in random order: shares of all agents together hold every training example once,
 *     whatever the assignment
 * @param probe its part of the probe batch
 * @param validation its share of the validation split
 * @param test its share of the test split
 */
public record AgentExamples(
        Examples training,
        Examples trainingShare,
        Examples probe,
        Examples validation,
        Examples test,
        BatchSampler sampler) {}
