package org.quorumsgd.score;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.spark.ml.attribute.Attribute;
import org.apache.spark.ml.attribute.AttributeGroup;
import org.apache.spark.ml.attribute.NumericAttribute;
import org.apache.spark.ml.linalg.VectorUDT;
import org.apache.spark.ml.linalg.Vectors;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.util.GenericArrayData;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.unsafe.types.UTF8String;
import org.quorumsgd.backend.saved.TrainedModel;
import org.quorumsgd.predict.Contributions;

/**
 * The column of contributions that scoring adds after all others.
 *
 * @param top how many of the strongest a row gets; 0 for all of them and the base value
 * @param asVector whether all of them are a Spark ML vector, as in XGBoost, or a struct, which any format can store
 */
public record ContributionColumn(String name, int top, boolean asVector) implements Serializable {
    private static final StructType STRONG =
            new StructType().add("column", DataTypes.StringType).add("contribution", DataTypes.DoubleType);

    /** @throws InvalidInputException if the model cannot give contributions */
    public StructField field(TrainedModel model) {
        List<String> columns = new ArrayList<>(model.explainable().explainedColumns());
        if (top > 0) {
            return ofStrongest();
        }
        columns.add(Stream.iterate("base_value", base -> base + "_")
                .filter(base -> columns.stream().noneMatch(base::equalsIgnoreCase))
                .findFirst()
                .orElseThrow());
        List<String> outputs = model.task().explainedNames();
        Stream<String> names = outputs.stream()
                .flatMap(
                        output -> columns.stream().map(column -> outputs.size() == 1 ? column : output + ":" + column));
        return asVector
                ? new AttributeGroup(
                                name,
                                names.map(each -> NumericAttribute.defaultAttr().withName(each))
                                        .toArray(Attribute[]::new))
                        .toStructField()
                : DataTypes.createStructField(
                        name,
                        DataTypes.createStructType(
                                names.map(each -> DataTypes.createStructField(each, DataTypes.DoubleType, false))
                                        .toList()),
                        false);
    }

    /** Returns the field if only the strongest are wanted, which is the same for every model. */
    public StructField ofStrongest() {
        return DataTypes.createStructField(name, DataTypes.createArrayType(STRONG), false);
    }

    /** Returns what writes the other columns and this one. */
    public OutputColumns after(OutputColumns others) {
        return (model, record, outputs, base, values) -> {
            others.write(model, record, outputs, base, values);
            List<Contributions> all = model.explainable().explain(record);
            values[values.length - 1] = top > 0 ? strongest(all, model.task().predicted(outputs)) : whole(all);
        };
    }

    private Object strongest(List<Contributions> all, String predicted) {
        Contributions shown = all.stream()
                .filter(each -> each.output().equals(predicted))
                .findFirst()
                .orElse(all.get(0));
        return new GenericArrayData(shown.strongest(top).entrySet().stream()
                .map(each ->
                        new GenericInternalRow(new Object[] {UTF8String.fromString(each.getKey()), each.getValue()}))
                .toArray());
    }

    private InternalRow whole(List<Contributions> all) {
        Stream<Double> values = all.stream()
                .flatMap(each -> Stream.concat(each.byColumn().values().stream(), Stream.of(each.baseValue())));
        return asVector
                ? new VectorUDT()
                        .serialize(Vectors.dense(
                                values.mapToDouble(Double::doubleValue).toArray()))
                : new GenericInternalRow(values.toArray());
    }
}
