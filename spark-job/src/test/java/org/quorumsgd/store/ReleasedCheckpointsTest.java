package org.quorumsgd.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.commons.io.FileUtils;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.cli.Archives;
import org.quorumsgd.ensemble.LoopState;
import org.quorumsgd.run.Npy;

/** Every archived checkpoint is loaded and written again, which must lose no vector and no number. */
final class ReleasedCheckpointsTest {
    private static final Configuration HADOOP = new Configuration();
    private static final String STATE = "state.json";
    private static final String WITHOUT_CHECKPOINTS = "cli/cases-17e971a6.zip";

    @TempDir
    private Path home;

    static List<Path> archives() throws IOException {
        return Archives.all().stream()
                .filter(archive -> !archive.endsWith(WITHOUT_CHECKPOINTS))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("archives")
    void aCheckpointLoadsWithTheVectorsAndNumbersInItsFiles(Path archive) throws IOException {
        Archives.unpack(archive, home);
        List<Path> newestFirst = Archives.having(home, STATE).stream()
                .sorted(Comparator.reverseOrder())
                .toList();

        assertThat(newestFirst).isNotEmpty();
        for (Path stored : newestFirst) {
            ObjectNode numbers = numbers(stored);
            Instant start = Instant.parse(numbers.path("run_start").asText(Instant.EPOCH.toString()));
            Checkpoint loaded = checkpoints(Objects.requireNonNull(stored.getParent()), start)
                    .newestIntact(Checkpoints.Verifier.NONE)
                    .orElseThrow();
            assertThat(loaded.directory()).endsWith(stored.toString());
            assertThat(loaded.state().rounds()).isEqualTo(numbers.get("rounds").asInt());

            Path again = written(loaded, numbers.get("agents").asInt(), start, stored);
            numbers.remove(List.of("version", "experiment_sha256"));
            assertHas(numbers(again), numbers, stored.toString());
            FileUtils.deleteDirectory(stored.toFile());
        }
    }

    private Path written(Checkpoint loaded, int agents, Instant start, Path stored) throws IOException {
        Path directory = Files.createTempDirectory(home, "again");
        Checkpoints checkpoints = checkpoints(directory, start);
        String begun = checkpoints.begin(loaded.state().rounds());
        Map<String, String> ofAgents = new HashMap<>();
        if (loaded.state() instanceof LoopState loop) {
            assertThat(loop.quorum().quorum().hostValues()).isEqualTo(values(stored.resolve("quorum.npy")));
            for (int agent = 0; agent < agents; agent++) {
                AgentState state = AgentStateFiles.read(HADOOP, loaded.directory(), agent, loaded.steps());
                assertThat(state.position().hostValues())
                        .isEqualTo(values(stored.resolve(AgentStateFiles.name(agent, "position"))));
                ofAgents.putAll(AgentStateFiles.write(HADOOP, begun, state));
            }
        }
        checkpoints.commit(
                begun, loaded.steps(), loaded.state(), loaded.selection(), loaded.growth(), ofAgents, loaded.rows());
        return directory.resolve(stored.getFileName());
    }

    /** The numbers include the hash of each vector. Today's file may have further fields. */
    private static void assertHas(JsonNode today, JsonNode stored, String place) {
        if (stored.isObject()) {
            stored.fieldNames().forEachRemaining(name -> {
                // Nothing clips by that norm any more.
                if (!(place.endsWith(" steering") && name.equals("gradient_norm"))) {
                    assertHas(today.path(name), stored.get(name), place + " " + name);
                }
            });
        } else if (stored.isArray()) {
            assertThat(today.size()).as(place).isEqualTo(stored.size());
            for (int i = 0; i < stored.size(); i++) {
                assertHas(today.get(i), stored.get(i), place + " " + i);
            }
        } else {
            assertThat(today.asText()).as(place).isEqualTo(stored.asText());
        }
    }

    private static Checkpoints checkpoints(Path directory, Instant start) throws IOException {
        var path = new org.apache.hadoop.fs.Path(directory.toString());
        return new Checkpoints(PlainFileSystem.of(path, HADOOP), path, start, 1, Fence.NONE);
    }

    private static ObjectNode numbers(Path checkpoint) throws IOException {
        return (ObjectNode)
                new ObjectMapper().readTree(checkpoint.resolve(STATE).toFile());
    }

    private static float[] values(Path file) throws IOException {
        try (var in = Files.newInputStream(file)) {
            return Npy.read(file.toString(), in);
        }
    }
}
