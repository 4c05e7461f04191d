package org.quorumsgd.ml;

import java.util.List;
import java.util.Optional;
import org.apache.spark.ml.param.IntParam;
import org.apache.spark.ml.param.Param;
import org.apache.spark.ml.param.Params;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.platform.compat.PlainParams;
import org.quorumsgd.score.ContributionColumn;

/** The parameters by which an estimator or a model is asked for contributions. */
final class ContributionParams {
    static final String COL = "predContribCol";
    static final String TOP = "predContribTop";

    private ContributionParams() {}

    static List<Param<?>> of(Params stage) {
        return List.of(
                PlainParams.of(
                        stage,
                        COL,
                        "Column for each feature's contribution to the prediction (its SHAP value).",
                        String.class),
                new IntParam(
                        stage,
                        TOP,
                        "How many of the strongest contributions each row gets, with their names; all by default."));
    }

    /** Returns the column that a stage is asked for, if any. */
    static Optional<ContributionColumn> column(Params stage) {
        Optional<Integer> top = KeyParams.value(stage, TOP).map(Integer.class::cast);
        if (top.isPresent() && (top.get() < 1 || KeyParams.value(stage, COL).isEmpty())) {
            throw InvalidInputException.of(
                    "Invalid " + TOP + ": " + top.get() + " (expected at least 1, together with " + COL + ")");
        }
        return KeyParams.text(stage, COL).map(name -> new ContributionColumn(name, top.orElse(0), true));
    }

    /** Appends the column that an estimator's model will add. The length of its vector is not known yet. */
    static StructType appended(Params estimator, StructType schema) {
        return Schemas.append(
                schema,
                column(estimator)
                        .map(column -> column.top() > 0 ? column.ofStrongest() : Schemas.vector(column.name(), -1))
                        .stream()
                        .toList());
    }
}
