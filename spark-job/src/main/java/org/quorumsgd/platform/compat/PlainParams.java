package org.quorumsgd.platform.compat;

import org.apache.spark.ml.param.Param;
import org.apache.spark.ml.util.Identifiable;
import scala.reflect.ClassTag;
import scala.reflect.ClassTag$;

/** Makes parameters of Spark ML by reflection, because in Spark 4.0.0 alone every constructor of {@link Param} takes a class tag too. */
public final class PlainParams {
    private PlainParams() {}

    @SuppressWarnings("unchecked") // the type is erased
    public static <T> Param<T> of(Identifiable stage, String name, String doc, Class<T> type) {
        try {
            try {
                return Param.class
                        .getConstructor(Identifiable.class, String.class, String.class)
                        .newInstance(stage, name, doc);
            } catch (NoSuchMethodException e) {
                return Param.class
                        .getConstructor(Identifiable.class, String.class, String.class, ClassTag.class)
                        .newInstance(stage, name, doc, ClassTag$.MODULE$.apply(type));
            }
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Could not make the parameter " + name, e);
        }
    }
}
