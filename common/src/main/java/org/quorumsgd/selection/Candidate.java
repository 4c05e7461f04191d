package org.quorumsgd.selection;

import org.quorumsgd.agent.Model;

/**
 * An evaluated model that a run may deliver.
 *
 * @param round the number of rounds that had been completed
 * @param step the number of local steps that each agent had done
 */
public record Candidate(int round, long step, double validationLoss, Model model) {}
