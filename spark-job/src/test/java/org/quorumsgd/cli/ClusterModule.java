package org.quorumsgd.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.quorumsgd.platform.driver.ExitCode;

/** A small PyTorch model that is trained and scored in this JVM, as the reference for the same commands on a cluster. */
public record ClusterModule(Path directory) {
    /** The content of {@code churn.py}, a model of the rows of {@link ClusterTable}. */
    public static final String CODE = """
            import torch
            from torch import nn

            def predict(model, rows):
                south = torch.tensor([float(region == "south") for region in rows["region"]])
                return model(torch.stack([rows["amount"].nan_to_num() / 100, south], 1))[:, 0]

            def loss(model, rows):
                churn = torch.tensor([float(answer == "yes") for answer in rows["churn"]])
                return nn.functional.binary_cross_entropy_with_logits(predict(model, rows), churn)

            def parts():
                model = nn.Sequential(nn.Linear(2, 8), nn.Dropout(0.2), nn.Linear(8, 1))
                return {"model": model, "loss": loss, "predict": predict, "optimizer": lambda m: torch.optim.Adam(m.parameters())}
            """;

    /** Installs the environment of the Python tests unless it is there, and returns its interpreter. */
    public static String python(Path directory) {
        try (JobProcess install = JobProcess.start(
                directory, JobProcess.REPOSITORY.resolve("bin/test-python").toString(), "install")) {
            install.endsWith(ExitCode.DONE);
        }
        String cache = System.getenv().getOrDefault("XDG_CACHE_HOME", System.getenv("HOME") + "/.cache");
        return cache + "/quorum/pyspark-3.5/bin/python";
    }

    /** Returns a configuration that trains the model of {@code model.python} on the table at this path. */
    public static String configuration(String table, String model) {
        return """
                agents = 2, batch-size = 8, rounds = 6, coupling.period = 2
                data.path = "%s", model.python = "%s"
                """.formatted(table, model);
    }

    /** Asserts that a run and its scores are those of the same commands in local mode. */
    public void assertSameAsLocal(RunFiles run, Path scores) throws IOException {
        Path table = ClusterTable.write(directory.resolve("customers.csv"));
        String model = Files.writeString(directory.resolve("churn.py"), CODE) + ":parts";
        System.setProperty("spark.pyspark.python", python(directory));
        try {
            new ClusterTable(directory).assertSameAs(configuration(table.toString(), model), run, scores);
        } finally {
            System.clearProperty("spark.pyspark.python");
        }
    }
}
