package org.quorumsgd.suite;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.cli.AddedCommand;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.contender.Contender;
import org.quorumsgd.contender.ContenderServer;
import org.quorumsgd.data.image.ImageShape;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.training.workload.NoiseWorkload;
import org.quorumsgd.training.workload.Workload;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorum contender}: what {@code bench} starts to measure one thing; asked on standard input. */
@Command(name = "contender", description = "One thing that bench measures.", hidden = true)
public final class ContenderCommand implements AddedCommand {
    @Parameters(paramLabel = "KIND")
    private ContenderKind kind = ContenderKind.JOB;

    @Option(names = "--set", paramLabel = "path=value")
    private List<String> settings = new ArrayList<>();

    @Option(names = "--image", split = ",", paramLabel = "CHANNELS,HEIGHT,WIDTH")
    private @Nullable List<Integer> image;

    @Override
    public Integer call() {
        ContenderServer.serve(this::contender);
        return ExitCode.DONE.code;
    }

    private Workload workload(Configuration configuration) {
        return image == null
                ? NoiseWorkload.of(configuration)
                : NoiseWorkload.images(
                        configuration, new ImageShape(image.get(0), image.get(1), image.get(2)), NoiseWorkload.CLASSES);
    }

    private Contender contender() {
        Configuration configuration = ConfigurationLoader.fromText("", "bench", settings);
        return switch (kind) {
            case JOB -> new JobContender(configuration, workload(configuration));
            case EXCHANGE -> new ExchangeContender();
            case BARE_LOOP -> new BareLoopContender(configuration);
        };
    }
}
