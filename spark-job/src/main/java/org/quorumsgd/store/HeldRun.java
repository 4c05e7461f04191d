package org.quorumsgd.store;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.quorumsgd.report.Directory;
import org.quorumsgd.report.GateVerdict;
import org.quorumsgd.run.NightlyFiles;
import org.quorumsgd.run.RunStatus;

/** A run is held from before its first file until it has passed the gate, so that no kill leaves an unchecked run that looks delivered. */
public record HeldRun(RunDirectory run) {
    /** Why a withdrawn run is refused. */
    public static final String WITHDRAWN =
            "Withdrawn after its delivery. Correct the data and repeat the night's command to train it again.\n";

    /** The run need not have begun. */
    public static HeldRun of(Configuration hadoop, String night, String label) {
        return new HeldRun(RunDirectory.locate(hadoop, night, label));
    }

    public void hold() throws IOException {
        AtomicFile.write(run.fileSystem(), beside("held"), run.fence(), out -> {});
    }

    public boolean isHeld() throws IOException {
        return run.fileSystem().exists(beside("held"));
    }

    public void release() throws IOException {
        run.checkWriter();
        if (!run.fileSystem().delete(beside("held"), false) && isHeld()) {
            throw new IOException("cannot delete " + beside("held"));
        }
    }

    /** Holds a delivered run again, so that no later night starts from it. It can still be loaded until {@link #refuseWithdrawn}. */
    public void withdraw() throws IOException {
        AtomicFile.write(
                run.fileSystem(),
                beside("held"),
                run.fence(),
                out -> out.write(WITHDRAWN.getBytes(StandardCharsets.UTF_8)));
    }

    public boolean isWithdrawn() throws IOException {
        return isHeld() && run.fileSystem().getFileStatus(beside("held")).getLen() > 0;
    }

    /** Returns whether a run's model is refused only because it was withdrawn. */
    public static boolean isWithdrawn(Directory run) throws IOException {
        return GateVerdict.of(run).filter(GateVerdict::isWithdrawn).isPresent();
    }

    public static boolean awaitsGate(Directory run) throws IOException {
        return GateVerdict.of(run).filter(GateVerdict::isPending).isPresent();
    }

    public void refuseWithdrawn() throws IOException {
        run.write(NightlyFiles.REFUSED, out -> out.write(WITHDRAWN.getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns whether the training has come to an end without passing the gate. */
    public boolean hasEndedUndelivered() throws IOException {
        return isHeld()
                && run.files().has(RunDirectory.MANIFEST)
                && (run.files().has(NightlyFiles.REFUSED)
                        || Set.of(RunStatus.DONE, RunStatus.DIVERGED)
                                .contains(run.manifest().status()));
    }

    /** Makes way for another attempt, and returns where the files are now. */
    public Path setAside() throws IOException {
        Path aside = beside("refused");
        for (int attempt = 2; run.fileSystem().exists(aside); attempt++) {
            aside = beside("refused-" + attempt);
        }
        run.checkWriter();
        if (AtomicFile.renamesInOneStep(run.fileSystem())) { // It fails if a successor has used the name meanwhile.
            AtomicFile.rename(run.fileSystem(), run.path(), aside);
        } else if (!run.fileSystem().rename(run.path(), aside)) {
            throw new IOException("cannot rename " + run.path() + " to " + aside);
        }
        return aside;
    }

    private Path beside(String ending) {
        return new Path(run.path().getParent(), "." + run.path().getName() + "." + ending);
    }
}
