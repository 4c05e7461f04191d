package org.quorumsgd.backend.saved;

import java.util.List;
import java.util.stream.Stream;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.SplitBy;
import org.quorumsgd.data.ComposedText;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.run.SplitRule;
import org.quorumsgd.values.ColumnReading;

/** Reconstructs the split of a run that saved none, and that hashed the columns which it learnt from. */
final class FormerSplit {
    private FormerSplit() {}

    static SplitRule of(RecordedTable run) {
        Configuration configuration = run.configuration();
        return SplitRule.of(
                SplitBy.FEATURES,
                hashed(run),
                List.of(),
                configuration.value(Keys.DATA_TEST_FRACTION),
                configuration.value(Keys.DATA_VALIDATION_FRACTION));
    }

    /** Such a rule names a test fraction even if a file or a column gave the test rows, and the rows that it would draw were trained on. */
    static SplitRule asDrawn(SplitRule rule, Configuration configuration) {
        boolean isGiven = configuration.value(Keys.DATA_TEST_PATH).isPresent()
                || configuration.value(Keys.DATA_SPLIT_COLUMN).isPresent();
        return rule.by() == SplitBy.FEATURES && isGiven
                ? SplitRule.of(rule.by(), rule.columns(), rule.notFeatures(), 0, rule.validationFraction())
                : rule;
    }

    /** A preset hashed label, weight and features, and a Python model the columns that it read, in alphabetical order. */
    private static List<String> hashed(RecordedTable run) {
        Preprocessing preprocessing = run.preparation().orElse(null);
        if (preprocessing == null) {
            return run.reading().stream()
                    .flatMap(reading -> reading.columns().stream())
                    .map(ColumnReading::name)
                    .sorted()
                    .toList();
        }
        Configuration configuration = run.configuration();
        Stream<String> roles = Stream.of(
                        configuration.value(Keys.DATA_LABEL_COLUMN),
                        configuration.value(Keys.DATA_WEIGHT_COLUMN).orElse(""))
                .map(ComposedText::of);
        return Stream.concat(roles, preprocessing.columns().stream().map(Column::name))
                .toList();
    }
}
