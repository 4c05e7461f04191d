package org.quorumsgd.ml;

import org.apache.spark.ml.param.Param;
import org.apache.spark.ml.param.shared.HasWeightCol;
import org.apache.spark.ml.util.DefaultParamsWritable;
import org.apache.spark.ml.util.MLWriter;

/** What {@link QuorumClassifier} and {@link QuorumRegressor} share. Each declares its own setters, so that they return its type. */
public sealed interface QuorumEstimator extends DefaultParamsWritable, HasWeightCol
        permits QuorumClassifier, QuorumRegressor {
    @Override
    default Param<String> weightCol() {
        return KeyParams.weightCol(this);
    }

    /** Scala's traits initialize their fields through such a method; Java classes have no use for it. */
    @Override
    default void org$apache$spark$ml$param$shared$HasWeightCol$_setter_$weightCol_$eq(Param<String> param) {}

    /** Returns the parameter of a key, for a {@code ParamGridBuilder}. */
    default Param<?> key(String name) {
        return getParam(name);
    }

    @Override
    default MLWriter write() {
        return KeyParams.writer(this);
    }
}
