package org.quorumsgd.cli;

import java.io.IOException;
import java.util.concurrent.Callable;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.training.batch.Withdrawal;
import org.quorumsgd.training.session.SparkContexts;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code quorum withdraw runs/sales-2026-03-02}: takes back a delivered night. */
@Command(
        name = "withdraw",
        description =
                "Withdraws the model that a night has delivered: last-good and MLflow's alias move back to the night before.",
        mixinStandardHelpOptions = true)
final class WithdrawCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "NIGHT",
            description = "The directory of the night, such as runs/sales-2026-03-02, or of one of its runs.")
    private String night = "";

    @Override
    public Integer call() throws IOException {
        return (Withdrawal.of(SparkContexts.hadoop(), night).run(System.out) ? ExitCode.DONE : ExitCode.FAILED).code;
    }
}
