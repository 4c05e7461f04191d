package org.quorumsgd.score;

import java.io.Serializable;
import java.util.List;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.types.BooleanType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.backend.python.PythonModel;
import org.quorumsgd.backend.python.TrainedModule;

/**
 * Compares a PyTorch classifier's predictions with labels: numbers and booleans with its scores, and texts with the name of its class.
 *
 * @param scores the place of the scores among the model's columns, or -1
 * @param name the same for the name
 * @param ignored the label that the loss ignores
 */
record PredictedClasses(int scores, int name, @Nullable Long ignored) implements Serializable {
    private static final String NAME = "prediction_label";

    /** The places of the {@link Labels#columns} behind the model's input. */
    private static final int TEXT = 1;

    private static final int NUMBER = 2;

    static PredictedClasses of(PythonModel model) {
        StructType written = model.predictions();
        List<String> names = List.of(written.fieldNames());
        return new PredictedClasses(
                model.layout().label() == null ? -1 : names.indexOf(TrainedModule.PREDICTION),
                names.contains(NAME) && written.apply(NAME).dataType() instanceof StringType ? names.indexOf(NAME) : -1,
                model.layout().ignoredLabel());
    }

    boolean compareWith(DataType label) {
        return label instanceof NumericType || label instanceof BooleanType
                ? scores >= 0
                : label instanceof StringType && name >= 0;
    }

    /** Counts a row, whose inputs may lack a label. */
    void count(InternalRow inputs, InternalRow predicted, Tally tally) {
        tally.rows++;
        if (inputs.numFields() == TEXT || inputs.isNullAt(TEXT)) {
            return;
        }
        if (inputs.isNullAt(NUMBER) && name >= 0) {
            add(inputs.getUTF8String(TEXT).equals(predicted.getUTF8String(name)), tally);
            return;
        }
        boolean isNumber = !inputs.isNullAt(NUMBER);
        double label = inputs.getDouble(NUMBER);
        if (isNumber && (!Double.isFinite(label) || (ignored != null && label == ignored))) {
            return;
        }
        float[] values = predicted.getArray(scores).toFloatArray();
        if (isNumber && label >= 0 && label < values.length && label % 1 == 0) {
            add(EvaluationSums.mostProbable(values) == label, tally);
        } else {
            tally.rowsWithUnseenLabel++;
            tally.name(inputs.getUTF8String(TEXT).toString(), 1);
        }
    }

    private static void add(boolean isRight, Tally tally) {
        tally.sums = tally.sums.plus(new EvaluationSums(0, isRight ? 0 : 1, 1));
    }
}
