package org.quorumsgd.training.session;

import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Quirk;
import org.quorumsgd.run.Manifest;
import org.quorumsgd.store.RunDirectory;
import org.quorumsgd.training.plan.PlannedRun;
import org.quorumsgd.training.plan.RecordedData;
import org.quorumsgd.training.plan.RecordedRun;
import org.quorumsgd.training.workload.LoadedWorkload;

/**
 * The terms on which a run goes on from its directory.
 *
 * @param begunWith the release that began it, if that is another one
 * @param quirks those that it still has
 * @param warnings what the user should know of that
 */
record Continuation(Manifest before, Optional<String> begunWith, Set<Quirk> quirks, List<String> warnings) {

    /**
     * Checks the data, and sets the checkpoints aside if it is not known what their vectors mean.
     *
     * @throws org.quorumsgd.config.InvalidInputException when a data file is not what it was when the run began
     */
    static Continuation of(PlannedRun run, LoadedWorkload loaded) throws IOException {
        RunDirectory directory = run.existingDirectory();
        Manifest before = directory.manifest();
        RecordedData data = new RecordedData(before, RecordedRun.SAME);
        Optional<String> release = RecordedRun.otherRelease(before);
        List<String> warnings = new ArrayList<>();
        boolean isSame = data.confirm(run.experiment().workload(), loaded);
        boolean isUnrecorded = before.quirks().contains(Quirk.HASHED_RECORDS)
                && RecordedRun.of(directory).table().isEmpty();
        Set<Quirk> quirks = EnumSet.noneOf(Quirk.class);
        before.quirks().stream().filter(Quirk.RARE_IDS::equals).forEach(quirks::add);
        if (!isUnrecorded) {
            quirks.addAll(before.quirks());
            quirks.removeAll(List.of(
                    Quirk.HASHED_RECORDS, Quirk.OTHER_BINS_AND_SCALES, Quirk.FINAL_MODEL_APART, Quirk.OTHER_BUFFERS));
        }
        boolean hasOtherBuffers = data.hasOtherBuffers(loaded);
        if (hasOtherBuffers || (isUnrecorded && !isPreparedAlike(run, data, loaded))) {
            if (directory.hasCompleteCheckpoint()) {
                directory.setCheckpointsAside();
                String why = hasOtherBuffers
                        ? " exchanged other tensors of the model"
                        : " did not store how it prepared the table, and it cannot be confirmed that it is prepared alike today";
                warnings.add("The run trains again with its settings, because Quorum " + before.release() + why
                        + ". Its earlier files are in " + RunDirectory.SET_ASIDE + "/");
            }
            return new Continuation(before, release, quirks, warnings);
        }
        if (!isSame) {
            warnings.add("It cannot be confirmed that the table is the one with which this run began");
        }
        if (release.isPresent() && before.begunWith() == null && !FinalTraining.isInner(directory)) {
            warnings.add("This run was begun with Quorum " + release.get()
                    + ", and its result may differ from that release's");
        }
        return new Continuation(before, release, quirks, warnings);
    }

    /** Returns whether the vectors of a run that has not stored its preparation mean the same today. */
    private static boolean isPreparedAlike(PlannedRun run, RecordedData data, LoadedWorkload loaded) {
        Manifest before = data.manifest();
        boolean isPython =
                run.experiment().configuration().value(Keys.MODEL_PYTHON).isPresent();
        return !before.quirks().contains(isPython ? Quirk.SCALED_RATES : Quirk.OTHER_BINS_AND_SCALES)
                // Copies are dealt in another way now, which means nothing to a PyTorch model.
                && (data.hasSameRecords(loaded) || (isPython && loaded.copies() > 0))
                && !RecordedData.splitsFrequentRows(run.experiment().workload())
                && before.parameters() == loaded.problem().dimension();
    }
}
