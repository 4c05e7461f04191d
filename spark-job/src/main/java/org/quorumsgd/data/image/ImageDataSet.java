package org.quorumsgd.data.image;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.TrainDraw;
import org.quorumsgd.platform.io.DataFile;
import org.quorumsgd.platform.io.DataFingerprint;
import org.quorumsgd.platform.io.DataProblems;
import org.quorumsgd.run.SplitRule;

/**
 * A data set of a training and a test split of the same image shape and classes.
 *
 * @param unused warnings about the files that belong to neither split
 * @param ruled the split by a column; null if the validation images are drawn at random
 */
public record ImageDataSet(
        String name,
        ImageSource train,
        ImageSource test,
        List<String> unused,
        @Nullable Ruled ruled) implements Serializable {
    /** A split by a column, and the rows of the training source that it holds out for validation. */
    public record Ruled(SplitRule rule, BitSet validation) implements Serializable {}

    public ImageDataSet(String name, ImageSource train, ImageSource test) {
        this(name, train, test, List.of(), null);
    }

    /** Returns the rule, if a column splits the images. */
    public Optional<SplitRule> rule() {
        return Optional.ofNullable(ruled).map(Ruled::rule);
    }

    public ImageShape shape() {
        return train.shape();
    }

    public int classes() {
        return train.classes();
    }

    /** The files of both splits, each once. */
    public List<DataFile> files() {
        return Stream.concat(train.files().stream(), test.files().stream())
                .distinct()
                .toList();
    }

    /** Of those files that opening the data set has read whole. */
    public List<DataFingerprint> fingerprints() {
        return Stream.concat(train.fingerprints().stream(), test.fingerprints().stream())
                .distinct()
                .toList();
    }

    /** What is allowed but was hardly meant. */
    public List<String> warnings() {
        List<DataFile> tested = test.files();
        boolean isOneSource = train instanceof RowSelection; // whose rows are dealt out
        Stream<String> shared = train.files().stream()
                .filter(file -> tested.contains(file) && !isOneSource)
                .map(file -> "test images are training images: " + file.name() + " is in both")
                .limit(1);
        return Stream.concat(shared, unused.stream()).toList();
    }

    /**
     * What makes it likely that the images are not what was meant, one line each. Runs that began before this was looked at
     * may go on.
     */
    public List<String> doubts(SplitSettings split, boolean isOrderGiven) {
        List<String> doubts = new ArrayList<>();
        ImageSource all = train instanceof RowSelection some ? some.base() : train;
        if (!isOrderGiven
                && all instanceof KeptSource kept
                && kept.source() instanceof ParquetSource table
                && table.isOfPixels()) {
            PixelOrders.doubt(train).ifPresent(doubts::add);
        }
        long missing = split.draw() == TrainDraw.FIRST ? train.sortedLabels().missingFrom(split.trainLimit()) : 0;
        if (missing > 0) {
            doubts.add("Invalid " + Keys.DATA_TRAIN_LIMIT.name() + ": " + split.trainLimit()
                    + " (expected images of all "
                    + classes() + " classes; " + train.files().get(0).name() + " is sorted by label, and "
                    + missing + " labels come later: " + Keys.DATA_TRAIN_DRAW.name() + " = random takes some of all)");
        }
        return doubts;
    }

    /** Reads every row of both splits once; all problems of both are reported together. */
    public void verify() {
        DataProblems problems = new DataProblems();
        for (ImageSource source : List.of(train, test)) {
            try {
                source.verify();
            } catch (InvalidInputException e) {
                problems.addAll(e);
            }
        }
        problems.throwIfAny();
    }
}
