package org.quorumsgd.session;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.DataFormat;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Problems;
import org.quorumsgd.config.Secrets;
import org.quorumsgd.config.Shuffle;
import org.quorumsgd.driver.Versions;
import org.quorumsgd.files.Checkpoint;
import org.quorumsgd.files.Checkpoints;
import org.quorumsgd.run.Manifest;
import org.quorumsgd.run.QuorumHash;
import org.quorumsgd.run.Resumption;

/**
 * Where a run begins.
 *
 * @param checkpoint what it goes on from, or nothing: the first round
 * @param begun when its first round was begun, perhaps by an earlier process
 * @param resumptions when and where it went on, this time included
 * @param lateReports how many there were before, see {@link Manifest}
 * @param kernels with which the rounds before were computed
 */
record ResumePoint(
        Optional<Checkpoint> checkpoint,
        Instant begun,
        List<Resumption> resumptions,
        long lateReports,
        List<String> kernels) {

    private static final String SAME = "as in the run to resume";
    private static final int MOST_RETURNS = 8;

    static ResumePoint beginning(Instant now) {
        return new ResumePoint(Optional.empty(), now, List.of(), 0, List.of());
    }

    /** @throws InvalidInputException when a data file is not what it was when the run began */
    static ResumePoint of(
            Manifest before, Map<String, String> dataSha256, Checkpoints checkpoints, Home home, Instant now)
            throws IOException {
        checkData(before, dataSha256, SAME);
        Optional<Checkpoint> checkpoint = checkpoints.newestIntact(home.verifier());
        List<Resumption> resumptions = new ArrayList<>(before.resumptions());
        resumptions.add(new Resumption(now, rounds(checkpoint), Versions.commit()));
        return new ResumePoint(
                checkpoint,
                before.start(),
                resumptions,
                before.lateReports(),
                checkpoint.isPresent() ? ExecutorReports.kernelsOf(before) : List.of());
    }

    /** What decides the bits of a round, as one hash. */
    static String experimentSha256(Configuration configuration, Map<String, String> dataSha256) {
        String text = configuration.roundSha256() + "\n" + String.join("\n", dataSha256.values());
        return QuorumHash.sha256(text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Whether a run that loses its slices goes on by itself; not one that never gets to its next checkpoint. */
    boolean mayBeReturnedTo() {
        return resumptions.stream()
                        .filter(each -> each.afterRound() == rounds())
                        .count()
                < MOST_RETURNS;
    }

    /** Rounds done before. */
    int rounds() {
        return rounds(checkpoint);
    }

    private static int rounds(Optional<Checkpoint> checkpoint) {
        return checkpoint.map(point -> point.state().rounds()).orElse(0);
    }

    /** @throws InvalidInputException when a data file is not what it was in the run of the manifest */
    static void checkData(Manifest manifest, Map<String, String> dataSha256, String same) {
        Problems problems = new Problems();
        dataSha256.forEach((file, is) -> {
            String was = manifest.dataSha256().get(Secrets.masked(file));
            if (!is.equals(was)) {
                problems.invalid("SHA-256 of " + file, is, was + ", " + same);
            }
        });
        problems.throwIfAny();
    }

    /** Adds a problem for each key whose value would give other bits than the run to resume had. */
    static void check(Manifest manifest, Configuration configuration, Problems problems)
            throws JsonProcessingException {
        check(manifest, configuration, SAME, problems);
    }

    /** The same for the run of any manifest. */
    static void check(Manifest manifest, Configuration given, String same, Problems problems)
            throws JsonProcessingException {
        Configuration before = configuration(manifest);
        Configuration configuration = given.withBehaviour(before.behaviour()).withChoicesOf(before);
        for (Key<?> key : Keys.all()) {
            Object was = before.value(key);
            Object is = configuration.value(key);
            if (before.decidesResult(key) && !was.equals(is) && !was.toString().equals(Secrets.masked(is.toString()))) {
                problems.invalid(key.name(), configuration.text(key), before.text(key) + ", " + same);
            }
        }
    }

    /** Returns the configuration with the behaviour version, the table preset's choices, the order of rows and the way of reading that the run started with; earlier versions always stored that order. */
    static Configuration asBegun(Manifest manifest, Configuration given) throws JsonProcessingException {
        Configuration configuration = given.withBehaviour(manifest.behaviour()).withChoicesOf(configuration(manifest));
        List<String> overrides = new ArrayList<>(manifest.readingOverrides());
        if (configuration.value(Keys.DATA_FORMAT) == DataFormat.TABLE) {
            overrides.add(Keys.SHUFFLE.name() + "="
                    + manifest.configuration().getOrDefault(Keys.SHUFFLE.name(), Shuffle.STORED.label()));
        }
        Stream.of(
                        Keys.DATA_DETECTION,
                        Keys.DATA_DECODING,
                        Keys.MODEL_TENSOR_LAYOUT,
                        Keys.MODEL_CPU_CONVOLUTION,
                        Keys.EVALUATION_ORDER,
                        Keys.SHUFFLE)
                .forEach(key -> overrides.remove(
                        key.name() + "=" + configuration.value(key).label()));
        overrides.remove(Keys.BEHAVIOUR.name() + "=" + configuration.value(Keys.BEHAVIOUR));
        return overrides.isEmpty()
                ? configuration
                : ConfigurationLoader.fromText(configuration.render(), "the run to resume", overrides);
    }

    /** What the run of the manifest was begun with. */
    static Configuration configuration(Manifest manifest) throws JsonProcessingException {
        String json = new ObjectMapper().writeValueAsString(manifest.configuration());
        return ConfigurationLoader.fromText(json, "manifest.json", List.of()).withBehaviour(manifest.behaviour());
    }
}
