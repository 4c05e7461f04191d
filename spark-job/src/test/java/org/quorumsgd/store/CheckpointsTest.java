package org.quorumsgd.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.agent.AgentRules;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.asynchronous.AgentMemory;
import org.quorumsgd.asynchronous.AsynchronousLoop;
import org.quorumsgd.asynchronous.AsynchronousQsgd;
import org.quorumsgd.asynchronous.AsynchronousRules;
import org.quorumsgd.asynchronous.AsynchronousState;
import org.quorumsgd.asynchronous.ExponentialServiceTimes;
import org.quorumsgd.asynchronous.LocalAsynchronousEnsemble;
import org.quorumsgd.asynchronous.ScaledServiceTimes;
import org.quorumsgd.asynchronous.Server;
import org.quorumsgd.asynchronous.ServiceTimes;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.coupling.Judgement;
import org.quorumsgd.decentralized.DecentralizedState;
import org.quorumsgd.decentralized.Parcel;
import org.quorumsgd.ensemble.LoopState;
import org.quorumsgd.ensemble.Reporting;
import org.quorumsgd.optimise.Nesterov;
import org.quorumsgd.problem.NoisyQuadratic;
import org.quorumsgd.quorum.QuorumState;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.run.RoundsTable;
import org.quorumsgd.run.Row;
import org.quorumsgd.run.TableReader;
import org.quorumsgd.schedule.ConstantSchedule;
import org.quorumsgd.schedule.Plateau;
import org.quorumsgd.selection.Selection;
import org.quorumsgd.store.Checkpoints.Verifier;
import org.quorumsgd.vector.HeapVector;

final class CheckpointsTest {
    private static final Instant START = Instant.parse("2026-02-03T04:05:06.789Z");

    @TempDir
    private Path directory;

    @Test
    void aLoopStateComesBackWithEveryNumberThatItHad() throws IOException {
        LoopState state = new LoopState(
                7,
                new QuorumState(HeapVector.of(1, -0f, 1e-40f), HeapVector.of(3, 4, 5), HeapVector.of(0, 1, 2)),
                HeapVector.of(6, 7, 8),
                5_000_000_000L,
                List.of(
                        Plateau.State.START,
                        new Plateau.State(1.0 / 3, 2, 1),
                        new Plateau.State(Double.MIN_VALUE, 0, 3)),
                new Judgement(13, List.of(0.1, Double.NaN, Double.POSITIVE_INFINITY)));
        Checkpoints checkpoints = run().checkpoints(START, 2);
        checkpoints.commit(checkpoints.begin(state.rounds()), 14, state, Selection.START, null, Map.of(), Map.of());
        assertThat(checkpoints.newestIntact(Verifier.NONE)).hasValueSatisfying(checkpoint -> {
            assertThat(checkpoint.state()).isEqualTo(state);
            assertThat(checkpoint.steps()).isEqualTo(14);
        });
    }

    @Test
    void anAgentComesBackWithItsSquaresOrWithout() throws IOException {
        AgentState plain = new AgentState(
                1, 14, HeapVector.of(1, -0f), HeapVector.of(3, 4), HeapVector.zeros(0), HeapVector.of(5));
        AgentState adam = new AgentState(
                0, 14, HeapVector.of(1, -0f), HeapVector.of(3, 4), HeapVector.of(6, 7), HeapVector.of(5));
        Configuration hadoop = new Configuration();
        for (AgentState state : List.of(plain, adam)) {
            Map<String, String> written = AgentStateFiles.write(hadoop, directory.toString(), state);
            assertThat(written).hasSize(state == adam ? 4 : 3);
            assertThat(AgentStateFiles.read(hadoop, directory.toString(), state.agent(), 14))
                    .isEqualTo(state);
        }
    }

    /** With a work in hand that is pulled to something, a server with momentum, and an agent that has not committed yet. */
    @Test
    void anAsynchronousStateComesBackWithEveryNumberAndVectorThatItHad() throws IOException {
        AgentRules rules = new AgentRules(new Nesterov(0.9), new ConstantSchedule(0.05));
        ServiceTimes times =
                new ScaledServiceTimes(new ExponentialServiceTimes(new RandomStreams(8)), List.of(1.0, 1.0, 1000.0));
        AsynchronousRules asynchronous = new AsynchronousRules(
                new AsynchronousQsgd(3, new ConstantSchedule(2), new ConstantSchedule(0.05)),
                times,
                List.of(1.0, 0.5, 1.0),
                Reporting.QUORUM);
        AsynchronousLoop loop = new AsynchronousLoop(
                new LocalAsynchronousEnsemble(new NoisyQuadratic(new RandomStreams(3), 7, 1, 2, 8, 1, 0.25), 3, rules),
                rules,
                asynchronous,
                2);
        for (int round = 0; round < 5; round++) {
            loop.advance();
        }
        AsynchronousState state = loop.state();
        Server server = new Server(
                state.server().centre(),
                HeapVector.of(1, -0f),
                5_000_000_000L,
                state.server().largestStaleness(),
                Collections.nCopies(3, new AgentMemory(HeapVector.of(1, 2), HeapVector.of(-0f))));
        AsynchronousState written =
                new AsynchronousState(state.rounds(), server, state.average(), state.agents(), state.time());
        Checkpoints checkpoints = run().checkpoints(START, 2);
        checkpoints.commit(checkpoints.begin(written.rounds()), 14, written, Selection.START, null, Map.of(), Map.of());
        assertThat(checkpoints.newestIntact(Verifier.NONE))
                .hasValueSatisfying(checkpoint -> assertThat(checkpoint.state())
                        .usingRecursiveComparison()
                        .withComparatorForType(Double::compare, Double.class)
                        .withComparatorForType(Float::compare, Float.class)
                        .ignoringFields("agents.report.place")
                        .isEqualTo(written));
        assertThat(Double.isNaN(written.agents().get(2).report().trainLoss())).isTrue();
        Path signal = directory.resolve("run/checkpoints/round-000000005/agent-00001-signal.npy");
        Files.delete(signal);
        assertThat(checkpoints.newestIntact(Verifier.NONE))
                .as("one without its signal")
                .isEmpty();
    }

    /** With parcels that are under way on many links and wait for many agents: each is written once. */
    @Test
    void aStateWithoutAServerComesBackWithEveryNumberAndVectorThatItHad() throws IOException {
        DecentralizedState state = DecentralizedStates.ofARing();
        Set<Parcel> parcels = Collections.newSetFromMap(new IdentityHashMap<>());
        state.network().underWay().forEach(delivery -> parcels.add(delivery.parcel()));
        state.network().inboxes().forEach(parcels::addAll);
        assertThat(parcels).hasSizeLessThan(state.network().underWay().size());
        assertThat(state.network().inboxes()).anyMatch(inbox -> !inbox.isEmpty());
        Checkpoints checkpoints = run().checkpoints(START, 2);
        checkpoints.commit(checkpoints.begin(state.rounds()), 14, state, Selection.START, null, Map.of(), Map.of());
        Path directoryOfState = directory.resolve("run/checkpoints/round-000000005");
        try (Stream<Path> files = Files.list(directoryOfState)) {
            assertThat(files.filter(file -> file.getFileName().toString().startsWith("parcel-")))
                    .hasSameSizeAs(parcels);
        }
        assertThat(checkpoints.newestIntact(Verifier.NONE))
                .hasValueSatisfying(checkpoint -> assertThat(checkpoint.state())
                        .usingRecursiveComparison()
                        .withComparatorForType(Double::compare, Double.class)
                        .withComparatorForType(Float::compare, Float.class)
                        .ignoringFields("agents.replica.report.place")
                        .isEqualTo(state));
        Files.delete(directoryOfState.resolve("parcel-00000.npy"));
        assertThat(checkpoints.newestIntact(Verifier.NONE))
                .as("one without a parcel")
                .isEmpty();
    }

    @Test
    void aCheckpointWhoseNumbersWereChangedIsPassedOver() throws IOException {
        Checkpoints checkpoints = run().checkpoints(START, 2);
        checkpoints.commit(checkpoints.begin(7), 14, state(7), Selection.START, null, Map.of(), Map.of());
        checkpoints.commit(checkpoints.begin(8), 16, state(8), Selection.START, null, Map.of(), Map.of());
        Path newest = directory.resolve("run/checkpoints/round-000000008/state.json");
        Files.writeString(newest, Files.readString(newest).replace("16", "17"));
        assertThat(checkpoints.newestIntact(Verifier.NONE))
                .hasValueSatisfying(checkpoint -> assertThat(checkpoint.steps()).isEqualTo(14));
    }

    @Test
    void aDamagedCheckpointDoesNotDisplaceANewOneOfAnEarlierRound() throws IOException {
        Checkpoints checkpoints = run().checkpoints(START, 1);
        checkpoints.commit(checkpoints.begin(8), 16, state(8), Selection.START, null, Map.of(), Map.of());
        Files.writeString(directory.resolve("run/checkpoints/round-000000008/state.json"), "{}");
        assertThat(checkpoints.newestIntact(Verifier.NONE)).isEmpty();

        checkpoints.commit(checkpoints.begin(1), 2, state(1), Selection.START, null, Map.of(), Map.of());

        assertThat(directory.resolve("run/checkpoints").toFile().list()).containsExactly("round-000000001");
    }

    @Test
    void vectorsThatAreNotBesideTheirStateArePassedOver() throws IOException {
        Checkpoints checkpoints = run().checkpoints(START, 2);
        checkpoints.commit(checkpoints.begin(7), 14, state(7), Selection.START, null, Map.of(), Map.of());
        for (String name : List.of("../x.npy", "", "a:b.npy", "/etc/passwd")) {
            checkpoints.commit(
                    checkpoints.begin(8), 16, state(8), Selection.START, null, Map.of(name, "0".repeat(64)), Map.of());
            assertThat(checkpoints.newestIntact(Verifier.NONE))
                    .hasValueSatisfying(
                            checkpoint -> assertThat(checkpoint.steps()).isEqualTo(14));
        }
    }

    @Test
    void checkpointsThatCannotBeListedAreNotTakenForNone() throws IOException {
        Checkpoints checkpoints = run().checkpoints(START, 2);
        assertThat(checkpoints.newestIntact(Verifier.NONE)).isEmpty();
        Path file = Files.writeString(directory.resolve("run/checkpoints"), "not a directory");
        assertThatThrownBy(() -> checkpoints.newestIntact(Verifier.NONE))
                .isInstanceOf(InvalidInputException.class)
                .hasMessageStartingWith("Invalid checkpoints of the run to resume: ")
                .hasMessageEndingWith(file + " (expected a directory that can be read: not a directory)");
        assertThatThrownBy(() -> checkpoints.begin(1)).isInstanceOf(UnwrittenException.class);
    }

    @Test
    void theNewestFewAreKept() throws IOException {
        Checkpoints checkpoints = run().checkpoints(START, 3);
        for (int round = 1; round <= 5; round++) {
            checkpoints.commit(
                    checkpoints.begin(round), 2L * round, state(round), Selection.START, null, Map.of(), Map.of());
        }
        try (Stream<Path> kept = Files.list(directory.resolve("run/checkpoints"))) {
            assertThat(kept.map(path -> path.getFileName().toString()))
                    .containsExactlyInAnyOrder("round-000000003", "round-000000004", "round-000000005");
        }
    }

    @Test
    void theOneThatARunGoesOnFromIsKept() throws IOException {
        Checkpoints checkpoints = run().checkpoints(START, 1);
        checkpoints.commit(checkpoints.begin(1), 2, state(1), Selection.START, null, Map.of(), Map.of());
        assertThat(checkpoints.newestIntact(Verifier.NONE)).isPresent();
        checkpoints.commit(checkpoints.begin(2), 4, state(2), Selection.START, null, Map.of(), Map.of());
        checkpoints.commit(checkpoints.begin(3), 6, state(3), Selection.START, null, Map.of(), Map.of());
        try (Stream<Path> kept = Files.list(directory.resolve("run/checkpoints"))) {
            assertThat(kept.map(path -> path.getFileName().toString()))
                    .containsExactlyInAnyOrder("round-000000001", "round-000000003");
        }
    }

    @Test
    void theCheckpointOfAnotherExperimentIsPassedOver() throws IOException {
        RunDirectory run = run();
        Checkpoints own = run.checkpoints(START, 2);
        own.commit(own.begin(7), 14, state(7), Selection.START, null, Map.of(), Map.of());
        Checkpoints foreign = run.checkpoints(START.plusMillis(1), 2);
        foreign.commit(foreign.begin(8), 16, state(8), Selection.START, null, Map.of(), Map.of());
        assertThat(own.newestIntact(Verifier.NONE))
                .hasValueSatisfying(checkpoint -> assertThat(checkpoint.steps()).isEqualTo(14));
    }

    @Test
    void aCheckpointHasTheRowsUpToItsRoundWhateverTheCsvHas() throws IOException {
        RunDirectory run = run();
        Checkpoints checkpoints = run.checkpoints(START, 2);
        try (CheckpointedTable table = new CheckpointedTable(run, checkpoints, RoundsTable.SCHEMA, Optional.empty())) {
            table.append(row(1));
            table.append(row(2));
            checkpoints.commit(checkpoints.begin(2), 4, state(2), Selection.START, null, Map.of(), table.save(2));
            table.append(row(3));
            checkpoints.commit(checkpoints.begin(3), 6, state(3), Selection.START, null, Map.of(), table.save(3));
            table.append(row(4));
        }
        Files.delete(directory.resolve("run/rounds.csv"));
        try (CheckpointedTable resumed =
                new CheckpointedTable(run, checkpoints, RoundsTable.SCHEMA, checkpoints.newestIntact(Verifier.NONE))) {
            assertThat(resumed.lastKept()).hasValue(row(3));
            resumed.append(row(4));
            checkpoints.commit(checkpoints.begin(4), 8, state(4), Selection.START, null, Map.of(), resumed.save(4));
        }
        assertThat(TableReader.readAll(
                        "rounds.csv", Files.newInputStream(directory.resolve("run/rounds.csv")), RoundsTable.SCHEMA))
                .containsExactly(row(1), row(2), row(3), row(4));
        assertThat(checkpoints
                        .newestIntact(Verifier.NONE)
                        .map(found -> found.rows().size()))
                .hasValue(3);
    }

    @Test
    void aCheckpointWithDamagedRowsIsPassedOver() throws IOException {
        RunDirectory run = run();
        Checkpoints checkpoints = run.checkpoints(START, 2);
        try (CheckpointedTable table = new CheckpointedTable(run, checkpoints, RoundsTable.SCHEMA, Optional.empty())) {
            table.append(row(1));
            checkpoints.commit(checkpoints.begin(1), 2, state(1), Selection.START, null, Map.of(), table.save(1));
            table.append(row(2));
            checkpoints.commit(checkpoints.begin(2), 4, state(2), Selection.START, null, Map.of(), table.save(2));
        }
        Files.writeString(
                directory.resolve("run/checkpoints/rows/rounds-000000002-000000002.csv"),
                "2",
                StandardOpenOption.APPEND);
        assertThat(checkpoints.newestIntact(Verifier.NONE))
                .hasValueSatisfying(checkpoint -> assertThat(checkpoint.steps()).isEqualTo(2));
    }

    @Test
    void anObjectStoreGetsTheFinalNameAndAHalfWrittenCheckpointDisplacesNone() throws IOException {
        Configuration hadoop = new Configuration();
        hadoop.set("fs.s3a.impl", StoredObjects.class.getName());
        hadoop.setBoolean("fs.s3a.impl.disable.cache", true);
        Checkpoints checkpoints =
                RunDirectory.create(hadoop, "s3a://" + directory, "run").checkpoints(START, 1);
        checkpoints.commit(checkpoints.begin(1), 2, state(1), Selection.START, null, Map.of(), Map.of());
        assertThat(StoredObjects.CREATED).endsWith("state.json.sha256");

        assertThat(checkpoints.begin(9)).endsWith("round-000000009");
        assertThat(checkpoints.newestIntact(Verifier.NONE).map(Checkpoint::steps))
                .hasValue(2L);

        checkpoints.commit(checkpoints.begin(2), 4, state(2), Selection.START, null, Map.of(), Map.of());
        assertThat(directory.resolve("run/checkpoints").toFile().list())
                .containsExactlyInAnyOrder("round-000000001", "round-000000002");
    }

    @Test
    void theDriverReadsOnlyTheAgentsFilesThatWereNotVerified() throws IOException {
        Checkpoints checkpoints = run().checkpoints(START, 2);
        Configuration hadoop = new Configuration();
        for (int round = 1; round <= 2; round++) {
            HeapVector vector = HeapVector.of(round);
            String begun = checkpoints.begin(round);
            Map<String, String> hashes =
                    AgentStateFiles.write(hadoop, begun, new AgentState(0, round, vector, vector, vector, vector));
            checkpoints.commit(begun, round, state(round), Selection.START, null, hashes, Map.of());
        }
        Path all = directory.resolve("run/checkpoints");
        Files.write(
                all.resolve("round-000000002/agent-00000-squares.npy"),
                Files.readAllBytes(all.resolve("round-000000001/agent-00000-squares.npy")));
        Verifier reading = (path, hashes) -> hashes.entrySet().stream()
                .filter(file -> AgentStateFiles.isIntact(hadoop, path, file.getKey(), file.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());

        assertThat(checkpoints.newestIntact(reading).map(Checkpoint::steps)).hasValue(1L);
        assertThat(checkpoints.newestIntact((path, hashes) -> hashes.keySet()).map(Checkpoint::steps))
                .hasValue(2L);
    }

    private RunDirectory run() throws IOException {
        return RunDirectory.create(new Configuration(), directory.toString(), "run");
    }

    private static Row row(long round) {
        return RoundsTable.SCHEMA.row().set(RoundsTable.ROUND, round).set(RoundsTable.TRAIN_LOSS, 1.0 / round);
    }

    private static LoopState state(int rounds) {
        return new LoopState(
                rounds,
                new QuorumState(HeapVector.of(1), HeapVector.of(3)),
                HeapVector.of(6),
                1,
                List.of(Plateau.State.START),
                new Judgement(0, List.of()));
    }
}
