package org.quorumsgd.training.session;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorumsgd.platform.driver.Versions;
import org.quorumsgd.run.Manifest;
import org.quorumsgd.run.Resumption;
import org.quorumsgd.store.Checkpoint;
import org.quorumsgd.store.Checkpoints;

/**
 * Where a run begins.
 *
 * @param checkpoint what it goes on from, or nothing: the first round
 * @param begun when its first round was begun, perhaps by an earlier process
 * @param resumptions when and where it went on, this time included
 * @param lateReports how many there were before, see {@link Manifest}
 * @param kernels with which the rounds before were computed
 * @param nondeterministic an operator of theirs that has no deterministic form
 */
record ResumePoint(
        Optional<Checkpoint> checkpoint,
        Instant begun,
        List<Resumption> resumptions,
        long lateReports,
        List<String> kernels,
        Optional<String> nondeterministic,
        Optional<Continuation> continuation) {

    static ResumePoint beginning(Instant now) {
        return new ResumePoint(Optional.empty(), now, List.of(), 0, List.of(), Optional.empty(), Optional.empty());
    }

    static ResumePoint of(Continuation continuation, Checkpoints checkpoints, Home home, Instant now, Restarts restarts)
            throws IOException {
        Manifest before = continuation.before();
        Optional<Checkpoint> checkpoint = checkpoints.newestIntact(home.verifier());
        List<Resumption> resumptions = new ArrayList<>(before.resumptions());
        resumptions.add(new Resumption(
                now,
                rounds(checkpoint),
                Versions.commit(),
                restarts.begin(rounds(checkpoint)).orElse(null)));
        return new ResumePoint(
                checkpoint,
                before.start(),
                resumptions,
                before.lateReports(),
                checkpoint.isPresent() ? ExecutorReports.kernelsOf(before) : List.of(),
                checkpoint.map(any -> before.computing().get(Manifest.NONDETERMINISTIC)),
                Optional.of(continuation));
    }

    /** Returns the warning of the restart that leads here, unless this is the run's beginning or a {@code --resume}. */
    Optional<String> restartWarning() {
        long number =
                resumptions.stream().filter(each -> each.restart() != null).count();
        return Optional.ofNullable(
                        number == 0
                                ? null
                                : resumptions.get(resumptions.size() - 1).restart())
                .map(restart -> restart.sentence(number));
    }

    /** Returns whether another driver has trained the rounds before, so that this one's tab lacks them. */
    boolean comesFromElsewhere(Home home) {
        Map<String, Object> here = home.cluster();
        return continuation.stream()
                .map(terms -> terms.before().cluster())
                .anyMatch(there -> Stream.of("application_id", "application_attempt")
                        .anyMatch(key -> !Objects.equals(there.get(key), here.get(key))));
    }

    /** Returns when the run began or last resumed. */
    Instant since() {
        return resumptions.isEmpty()
                ? begun
                : resumptions.get(resumptions.size() - 1).at();
    }

    /** Rounds done before. */
    int rounds() {
        return rounds(checkpoint);
    }

    private static int rounds(Optional<Checkpoint> checkpoint) {
        return checkpoint.map(point -> point.state().rounds()).orElse(0);
    }
}
