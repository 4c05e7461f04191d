package org.quorumsgd.store;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.quorumsgd.run.DeliveredModel;
import org.quorumsgd.run.SeenRows;
import org.quorumsgd.run.SplitRule;

/**
 * Puts the model of a final training at the top of its run's directory, where it is served from, and keeps the first model in {@code first/}.
 * If that is interrupted at any point, it can be repeated.
 */
public final class FinalModelFiles {
    /** It is written last. */
    private static final String MARK = DeliveredModel.FINAL + "/delivered";

    /** The files that describe a training. All others are its model. */
    private static final Pattern OF_TRAINING = Pattern.compile(
            "(manifest|summary|evaluation|metrics|theory|mlflow|split|seen|held-out|functions)\\.json|warnings\\..*|\\..*|delivered|.*\\.(csv|parquet|html|npy)");

    private FinalModelFiles() {}

    public static boolean areDelivered(HadoopDirectory run) throws IOException {
        return run.has(MARK);
    }

    public static void deliver(HadoopDirectory run) throws IOException {
        String first = DeliveredModel.FIRST + "/";
        List<String> model = run.files(DeliveredModel.FINAL).stream()
                .filter(OF_TRAINING.asMatchPredicate().negate())
                .toList();
        if (!run.has(first + RunDirectory.MANIFEST)) {
            for (String file : Stream.concat(
                            model.stream(), Stream.of(SplitRule.FILE, SeenRows.FILE, RunDirectory.MANIFEST))
                    .toList()) {
                if (run.has(file)) {
                    copy(run, file, first + file);
                }
            }
        }
        for (String file : model) {
            copy(run, DeliveredModel.FINAL + "/" + file, file);
        }
        run.write(MARK, out -> {});
    }

    private static void copy(HadoopDirectory run, String from, String to) throws IOException {
        run.write(to, out -> {
            try (InputStream in = run.open(from)) {
                in.transferTo(out);
            }
        });
    }
}
