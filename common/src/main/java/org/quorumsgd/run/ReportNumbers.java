package org.quorumsgd.run;

/** What a checkpoint keeps of the last report of an asynchronous agent, besides its vectors. */
public interface ReportNumbers {
    double trainLoss();

    double gradientNorm();

    double updateNorm();

    double seconds();
}
