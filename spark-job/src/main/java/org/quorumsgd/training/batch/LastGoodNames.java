package org.quorumsgd.training.batch;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.commons.lang3.StringUtils;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.config.Secrets;
import org.quorumsgd.report.ComparedRun;
import org.quorumsgd.report.Directory;
import org.quorumsgd.store.HadoopDirectory;
import org.quorumsgd.store.LastGoodLink;
import org.quorumsgd.store.RunDirectory;
import org.quorumsgd.training.plan.RecordedRun;

/** The names under {@code NAME-last-good}, seen from a night whose runs may have been renamed, added or removed. */
record LastGoodNames(LastNight nights) {

    /** Returns the labels that have a last good model. */
    List<String> labels() throws IOException {
        Directory names = nights.link("any").directory().parent();
        List<String> labels = new ArrayList<>();
        for (Directory name : names.exists() ? names.subdirectories() : List.<Directory>of()) {
            if (nights.link(name.name()).exists()) {
                labels.add(name.name());
            }
        }
        return labels;
    }

    /**
     * Returns the run that tonight's is compared with: its own last good one, or else that of another label which predicts the same from the same
     * source. Of several, the label that begins most like this one is taken.
     *
     * @param siblings tonight's labels. They are other models, such as a baseline, unless only their seed differs.
     */
    Optional<RunDirectory> reference(String label, Configuration tonight, Collection<String> siblings)
            throws IOException {
        Optional<RunDirectory> own = nights.deliveredBefore(nights.tonight(), label);
        if (own.isPresent()) {
            return own;
        }
        List<String> others = new ArrayList<>(labels());
        others.removeIf(other ->
                siblings.contains(other) && !ComparedRun.withoutSeed(other).equals(ComparedRun.withoutSeed(label)));
        others.sort(Comparator.comparingInt(
                other -> -StringUtils.getCommonPrefix(other, label).length()));
        for (String other : others) {
            Optional<RunDirectory> run = nights.deliveredBefore(nights.tonight(), other);
            if (run.isPresent()
                    && predictsTheSame(RecordedRun.configuration(run.get().manifest()), tonight)) {
                return run;
            }
        }
        return Optional.empty();
    }

    private static boolean predictsTheSame(Configuration earlier, Configuration tonight) {
        return Stream.<Key<?>>of(Keys.DATA_PATH, Keys.DATA_TABLE, Keys.DATA_LABEL_COLUMN, Keys.DATA_LABEL_COLUMNS)
                .allMatch(key -> Secrets.masked(earlier.text(key)).equals(Secrets.masked(tonight.text(key))));
    }

    /** Returns a warning for each name that is not among the labels which tonight may deliver. */
    List<String> stale(Collection<String> tonights) throws IOException {
        List<String> warnings = new ArrayList<>();
        for (String label : labels()) {
            HadoopDirectory name = nights.link(label).directory();
            if (!tonights.contains(label)) {
                warnings.add(PlainLine.of(Secrets.masked(name + " is no longer updated and stays at "
                        + LastGoodLink.target(name).orElseThrow().getParent().getName()
                        + ", because the batch has finished no run "
                        + label + ". Delete it if nothing uses it")));
            }
        }
        return warnings;
    }
}
