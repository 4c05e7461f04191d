package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.platform.driver.ExitCode;

/** Runs on a YARN and an HDFS that ask for Kerberos, whose tickets and tokens last two minutes in place of a day. */
@Tag("long")
final class KerberosIT {
    /** A run without a keytab must end within this time, also beside another test. */
    private static final Duration LIFETIME = Duration.ofMinutes(2);

    private static final Pattern ROUND = Pattern.compile("round ([\\d,]+)/");
    private static final Pattern RENEWAL = Pattern.compile("Updating delegation tokens");
    private static final Pattern INTERRUPTED = Pattern.compile("interrupted after ([\\d,]+) rounds");

    @TempDir
    private static Path directory;

    private static YarnCluster cluster;
    private static Path realm;

    @BeforeAll
    static void startCluster() throws IOException {
        cluster = YarnCluster.withKerberos(directory, LIFETIME);
        realm = Files.writeString(
                directory.resolve("clients.conf"),
                Files.readString(directory.resolve("krb5.conf"))
                        .replace("[libdefaults]", "[libdefaults]\nticket_lifetime = " + LIFETIME.toSeconds()));
    }

    @AfterAll
    static void stopCluster() throws IOException {
        cluster.close();
    }

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void aRunWithAKeytabOutlivesTicketsAndTokensAndOneWithATicketEndsIt() throws Exception {
        String keytab = directory.resolve("quorum.keytab").toString();
        Path logging = Files.writeString(
                directory.resolve("renewals.properties"),
                Files.readString(JobProcess.REPOSITORY.resolve("conf/log4j2.properties")) + """
                        logger.tokens.name = org.apache.spark.deploy.security
                        logger.tokens.level = info
                        """);
        try (JobProcess job = train(
                lasting(1_000_000),
                "none",
                "--deploy-mode",
                "cluster",
                "--conf",
                "spark.yarn.appMasterEnv.LOG4J_CONFIGURATION_FILE=" + logging,
                "--principal",
                "quorum@EXAMPLE.COM",
                "--keytab",
                keytab)) {
            job.await("a round", () -> highest(ROUND) > 0);
            Thread.sleep(2 * LIFETIME.toMillis());
            // Spark sends new tokens only to registered executors, so one that starts during a renewal misses them.
            long renewals = renewals();
            job.await("a renewal of the tokens", () -> renewals() > renewals);
            // Their successors get their files from HDFS, and then the agents, with tokens that the run did not begin
            // with.
            List<ProcessHandle> lost = cluster.executors();
            assertThat(lost).as(cluster::containerLogs).hasSize(2);
            lost.forEach(executor -> job.signal("KILL", executor));
            job.await("another executor", () -> !lost.containsAll(cluster.executors()));
            int before = highest(ROUND);
            job.await("further rounds", () -> highest(ROUND) > before);
            cluster.drivers().forEach(driver -> job.signal("TERM", driver));
            cluster.endsWith(job, ExitCode.INTERRUPTED);
        }

        int done = highest(INTERRUPTED);
        Path configuration = lasting(done + 10);
        try (JobProcess job = train(configuration, "ticket")) {
            cluster.endsWith(job, ExitCode.DONE);
            String hash = Oracle.sha256(configuration);
            assertThat(job.out()).contains("Resuming after round " + done).anyMatch(line -> line.endsWith(hash));
        }
    }

    @Test
    void withNeitherItIsOneLine() throws IOException {
        try (JobProcess job = train(lasting(10), "none")) {
            cluster.endsWith(job, ExitCode.INVALID_INPUT);
            assertThat(job.err()).singleElement().asString().contains("kinit", "--keytab");
        }
    }

    private static long renewals() {
        return RENEWAL.matcher(cluster.containerLogs()).results().count();
    }

    /** Of the numbers that drivers in containers have printed. */
    private static int highest(Pattern number) {
        return number.matcher(cluster.containerLogs())
                .results()
                .mapToInt(found -> Integer.parseInt(found.group(1).replace(",", "")))
                .max()
                .orElse(0);
    }

    private static Path lasting(int rounds) throws IOException {
        return Files.writeString(directory.resolve("night.conf"), """
                agents = 2, batch-size = 8, rounds = %d, placement = spread
                model { preset = mlp, hidden = [32], dropout = 0.3 }
                lineage.cut-every-rounds = 7, checkpoint.every-rounds = 50
                """.formatted(rounds));
    }

    /** @param cache of tickets, a file of the cluster's directory */
    private static JobProcess train(Path configuration, String cache, String... sparkOptions) {
        String jvm = JobProcess.LIGHT_JVM + " -Djava.security.krb5.conf=" + realm;
        List<String> command = new ArrayList<>(List.of(
                "env",
                "HADOOP_CONF_DIR=" + cluster.conf(),
                "QUORUM_JAR=local:" + JobProcess.JAR,
                "KRB5CCNAME=" + directory.resolve(cache),
                "SPARK_SUBMIT_OPTS=" + jvm,
                JobProcess.REPOSITORY.resolve("bin/quorum").toString()));
        command.addAll(List.of("train", configuration.toString(), "--out", cluster.uri("/runs"), "--run-id", "night"));
        command.addAll(List.of("--resume", "--master", "yarn", "--"));
        command.addAll(cluster.sparkOptions());
        for (String process : List.of("driver", "executor", "yarn.am")) {
            command.addAll(List.of("--conf", "spark." + process + ".extraJavaOptions=" + jvm));
        }
        command.addAll(List.of("--conf", "spark.kerberos.relogin.period=5s"));
        command.addAll(List.of(sparkOptions));
        return JobProcess.start(directory, command.toArray(String[]::new));
    }
}
