package org.quorumsgd.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/** The script of conf/k8s/cronjob.yaml with a clock and a batch whose end the test chooses. {@code KubernetesIT} runs it with real ones. */
final class CronJobScriptTest {
    private static final String DATE = "2026-03-02";

    @TempDir
    private Path root;

    private JsonNode job;

    @BeforeEach
    void layOutThePod() throws IOException {
        Object cronJob = new Yaml(new SafeConstructor(new LoaderOptions()))
                .load(Files.readString(Path.of("../conf/k8s/cronjob.yaml")));
        job = new ObjectMapper().<JsonNode>valueToTree(cronJob).at("/spec/jobTemplate/spec");
        write("opt/quorum/conf/k8s/nightly.properties", "");
        Files.createDirectories(root.resolve("data/quorum/runs"));
        program("opt/quorum/bin/quorum", "echo \"$*\" >arguments; exit $CODE");
        // A later -d takes precedence.
        program("tools/date", "exec /bin/date -d \"$NOW\" \"$@\"");
    }

    private Path write(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        return Files.writeString(root.resolve(name), text);
    }

    private void program(String name, String script) throws IOException {
        assertThat(write(name, "#!/bin/sh\n" + script + "\n").toFile().setExecutable(true))
                .isTrue();
    }

    private int attempt(Map<String, String> variables) throws Exception {
        String script =
                job.at("/template/spec/containers/0/args/0").asText().replaceAll("/(opt|etc|data)/quorum", root + "$0");
        ProcessBuilder pod = new ProcessBuilder("/bin/sh", "-c", script).directory(root.toFile());
        pod.environment().clear();
        pod.environment()
                .putAll(Map.of(
                        "PATH", root + "/tools:/usr/bin:/bin", "JOB_NAME", "first", "JOB_UID", "1", "CODE", "1"));
        pod.environment().putAll(variables);
        return pod.redirectErrorStream(true)
                .redirectOutput(root.resolve("log").toFile())
                .start()
                .waitFor();
    }

    private String night(String name, String uid, String now) throws Exception {
        attempt(Map.of("JOB_NAME", name, "JOB_UID", uid, "NOW", now));
        return Files.readString(root.resolve("arguments")).replaceAll("(?s).* --date (\\S*) .*", "$1");
    }

    @Test
    void aScheduledNightHasTheDateOfItsMinuteWheneverItsPodStarts() throws Exception {
        // 2026-03-02T23:50Z is 29,541,590 minutes after the beginning of 1970.
        assertThat(night("quorum-nightly-29541590", "1", "2026-03-03T00:10Z")).isEqualTo(DATE);
    }

    @ParameterizedTest
    @CsvSource({"first-night", "quorum-nightly-20260302", "again-08", "again-99999999999999999999"})
    void aJobThatIsMadeByHandKeepsTheDateOfItsFirstAttempt(String name) throws Exception {
        assertThat(night(name, "1", "2026-03-02T23:50Z")).isEqualTo(DATE);
        assertThat(night(name, "1", "2026-03-03T00:10Z")).isEqualTo(DATE);
        assertThat(night(name, "2", "2026-03-03T00:20Z")).isEqualTo("2026-03-03");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "1 | model/refused.txt   | Not delivered: the label is constant      | 10",
                "1 | model/manifest.json | '  \"status\" : \"diverged\",'            | 10",
                "1 | other/final/manifest.json | '  \"status\" : \"diverged\",'      | 10",
                "1 | other/manifest.json | '  \"status\" : \"diverged\",'            | 1",
                "1 | model/manifest.json | '  \"status\" : \"failed\",'              | 1",
                "1 | model/refused.txt   | Not delivered: the gate itself has failed | 1",
                "1 | .model.refused/refused.txt | Not delivered: earlier             | 1",
                "2 | model/refused.txt   | Not delivered: the label is constant      | 2",
                "4 | model/refused.txt   | Not delivered: the label is constant      | 4",
                "0 | model/manifest.json | '  \"status\" : \"done\",'                | 0"
            })
    void onlyANightThatWouldFailAgainEndsItsJob(String code, String file, String text, int expected) throws Exception {
        write("data/quorum/runs/nightly-" + DATE + "/" + file, text + "\n");
        write("data/quorum/runs/nightly-" + DATE + "/.model.held", "");
        write("etc/quorum-nightly/after.sh", "touch after");

        assertThat(attempt(Map.of("NIGHT", DATE, "CODE", code))).isEqualTo(expected);

        assertThat(Files.exists(root.resolve("after"))).isEqualTo(expected == 0);
        assertThat(job.at("/podFailurePolicy/rules/0/onExitCodes/values").toString())
                .isEqualTo("[10]");
    }
}
