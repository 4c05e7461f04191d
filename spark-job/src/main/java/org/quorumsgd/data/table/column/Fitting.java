package org.quorumsgd.data.table.column;

import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.quorumsgd.model.features.Column;

/**
 * What a {@link ColumnKind} fits one column from.
 *
 * @param sample what {@link ColumnKind#sample} gave for the sampled rows
 * @param earlier the column of the same name in the model that a warm start continues
 * @param frequent the training rows of each text that is not rare, in the order of the texts
 * @param isMostlyRare whether most of its texts are too rare to be categories
 * @param numbers fits it as numbers
 * @param category fits it as a category or an id
 */
public record Fitting(
        ColumnScan scan,
        Supplier<float[]> sample,
        Optional<Column> earlier,
        Supplier<Map<String, Long>> frequent,
        BooleanSupplier isMostlyRare,

        Supplier<Column> numbers,
        Supplier<Column> category) {}
