package org.quorumsgd.algorithm;

/**
 * What the steering must know of the agents' optimiser.
 *
 * @param isAdaptive whether it divides by the size of the gradients, as Adam does
 * @param findsOwnRate whether it needs no learning rate
 * @param momentumGain the factor by which its momentum, which a rule may take from it, lengthens its steps
 * @param peakRate the highest learning rate of the schedule
 * @param movesRows whether nearly all parameters are in embeddings whose rows are not diluted
 */
public record Stepping(
        boolean isAdaptive, boolean findsOwnRate, double momentumGain, double peakRate, boolean movesRows) {}
