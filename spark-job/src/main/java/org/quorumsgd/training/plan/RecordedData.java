package org.quorumsgd.training.plan;

import java.util.LinkedHashMap;
import java.util.Map;
import org.quorumsgd.backend.python.Layout;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Problems;
import org.quorumsgd.config.Quirk;
import org.quorumsgd.config.Secrets;
import org.quorumsgd.run.Manifest;
import org.quorumsgd.training.workload.LoadedWorkload;
import org.quorumsgd.training.workload.Workload;

/**
 * Compares today's data with those that a run has recorded.
 *
 * @param same says in errors why they must be the same
 */
public record RecordedData(Manifest manifest, String same) {

    /** Returns whether the data can be compared without being loaded. */
    public boolean needsNoLoading(Workload workload) {
        return !workload.tableSha256().isEmpty() && !manifest.quirks().contains(Quirk.HASHED_RECORDS);
    }

    /** @throws InvalidInputException when a file is not what it was */
    public void require(Map<String, String> sha256) {
        Problems problems = new Problems();
        sha256.forEach((file, is) -> {
            String was = manifest.dataSha256().get(Secrets.masked(file));
            if (!is.equals(was)) {
                problems.invalid("SHA-256 of " + file, is, was + ", " + same);
            }
        });
        problems.throwIfAny();
    }

    /** @throws InvalidInputException unless the data are known to be the same */
    public void require(Workload workload, LoadedWorkload loaded) {
        if (!confirm(workload, loaded)) {
            requireRecords(loaded);
        }
        if (hasOtherBuffers(loaded)) {
            require(Map.of(Layout.DESCRIPTION, layout(loaded)));
        }
    }

    /**
     * Returns false if the manifest does not tell whether the table is the same.
     *
     * @throws InvalidInputException when it, or another file, is known to differ
     */
    public boolean confirm(Workload workload, LoadedWorkload loaded) {
        if (!manifest.quirks().contains(Quirk.HASHED_RECORDS)) {
            require(loaded.dataSha256());
            return true;
        }
        Map<String, String> others = new LinkedHashMap<>(loaded.dataSha256());
        others.remove(table(loaded));
        if (hasOtherBuffers(loaded)) {
            others.remove(Layout.DESCRIPTION);
        }
        others.keySet().removeIf(file -> !manifest.dataSha256().containsKey(Secrets.masked(file)));
        require(others);
        String rows = manifest.dataChecksums().get(Manifest.ROWS);
        if (rows != null && !rows.equals(workload.dataChecksums().get(Manifest.ROWS))) {
            // Where about half of the rows or more were copies, the checksum has counted their numbers too.
            if (loaded.copies() > 0.4 * workload.examplesPerEpoch() || splitsFrequentRows(workload)) {
                return false;
            }
            requireRecords(loaded);
        }
        return rows != null || hasSameRecords(loaded);
    }

    /** Returns whether the agents hold the records that a run with {@link Quirk#HASHED_RECORDS} had. */
    public boolean hasSameRecords(LoadedWorkload loaded) {
        return loaded.recordsSha256().equals(manifest.dataSha256().get(Secrets.masked(table(loaded))));
    }

    /** Returns whether the tensors of a run with {@link Quirk#OTHER_BUFFERS} differ from today's. */
    public boolean hasOtherBuffers(LoadedWorkload loaded) {
        String was = manifest.dataSha256().get(Layout.DESCRIPTION);
        return manifest.quirks().contains(Quirk.OTHER_BUFFERS) && was != null && !was.equals(layout(loaded));
    }

    private static String layout(LoadedWorkload loaded) {
        return loaded.dataSha256().getOrDefault(Layout.DESCRIPTION, "none");
    }

    /** Returns whether today's split is one that no run with {@link Quirk#HASHED_RECORDS} had. */
    public static boolean splitsFrequentRows(Workload workload) {
        return workload.split().filter(rule -> rule.together() != null).isPresent();
    }

    private void requireRecords(LoadedWorkload loaded) {
        require(Map.of(table(loaded), loaded.recordsSha256()));
    }

    private static String table(LoadedWorkload loaded) {
        return loaded.dataSha256().keySet().iterator().next();
    }
}
