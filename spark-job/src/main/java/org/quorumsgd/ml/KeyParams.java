package org.quorumsgd.ml;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.spark.ml.param.BooleanParam;
import org.apache.spark.ml.param.DoubleArrayParam;
import org.apache.spark.ml.param.DoubleParam;
import org.apache.spark.ml.param.IntArrayParam;
import org.apache.spark.ml.param.IntParam;
import org.apache.spark.ml.param.LongParam;
import org.apache.spark.ml.param.Param;
import org.apache.spark.ml.param.Params;
import org.apache.spark.ml.param.StringArrayParam;
import org.apache.spark.ml.util.DefaultParamsWriter;
import org.apache.spark.ml.util.MLWriter;
import org.quorumsgd.config.EstimatorKeys;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.NearestName;
import org.quorumsgd.platform.compat.PlainParams;

/** The parameters of the estimators: their columns, and the configuration keys under their own names, such as {@code coupling.gain}. */
final class KeyParams {
    static final String WEIGHT_COL = "weightCol";
    static final String VALIDATION_INDICATOR_COL = "validationIndicatorCol";
    static final String FEATURES_COLS = "featuresCols";
    static final String LABEL_COLS = "labelCols";
    static final String OFFSET_COL = "offsetCol";
    static final String EXPOSURE_COL = "exposureCol";
    static final String INITIAL_MODEL = "initialModel";

    private KeyParams() {}

    /** Returns the inherited parameters of a stage, followed by new ones. */
    static Param<?>[] of(Params stage, Param<?>[] inherited) {
        List<Param<?>> params = new ArrayList<>(List.of(inherited));
        params.add(PlainParams.of(
                stage,
                VALIDATION_INDICATOR_COL,
                "Boolean column that is true for the validation rows, which are not trained on.",
                String.class));
        params.add(new StringArrayParam(
                stage,
                FEATURES_COLS,
                "Feature columns of any type, instead of featuresCol; * matches any letters, and ! excludes."));
        if (stage instanceof QuorumRegressor) {
            params.add(new StringArrayParam(stage, LABEL_COLS, "Several label columns, instead of labelCol."));
            params.add(PlainParams.of(
                    stage,
                    OFFSET_COL,
                    "Column that is added to the network's output before the link function.",
                    String.class));
            params.add(PlainParams.of(
                    stage, EXPOSURE_COL, "Column to which the prediction is proportional.", String.class));
        }
        params.add(PlainParams.of(stage, INITIAL_MODEL, "Warm start: a fitted model to continue from.", Object.class));
        params.addAll(ContributionParams.of(stage));
        EstimatorKeys.all().forEach(key -> params.add(param(stage, key)));
        return params.toArray(Param<?>[]::new);
    }

    static Param<String> weightCol(Params stage) {
        return PlainParams.of(
                stage, WEIGHT_COL, "Column of example weights for training, validation and the metrics.", String.class);
    }

    /** Returns the writer of an estimator, which cannot save a model in memory with it. */
    static MLWriter writer(Params estimator) {
        if (value(estimator, INITIAL_MODEL).isPresent()) {
            throw InvalidInputException.of("Invalid " + INITIAL_MODEL
                    + " of an estimator that is saved: a model in memory (expected none; save the model and set "
                    + Keys.START_FROM.name() + " to its path)");
        }
        return new StageWriter((session, path) ->
                new DefaultParamsWriter(estimator).session(session).saveImpl(path));
    }

    private static Param<?> param(Params stage, Key<?> key) {
        String doc = EstimatorKeys.help(key);
        return switch (key.kind()) {
            case NUMBER -> new DoubleParam(stage, key.name(), doc);
            case INTEGER -> new IntParam(stage, key.name(), doc);
            case LONG -> new LongParam(stage, key.name(), doc);
            case FLAG -> new BooleanParam(stage, key.name(), doc);
            case TEXT -> PlainParams.of(stage, key.name(), doc, String.class);
            case NUMBERS -> new DoubleArrayParam(stage, key.name(), doc);
            case TEXTS -> new StringArrayParam(stage, key.name(), doc);
            case INTEGERS -> new IntArrayParam(stage, key.name(), doc);
        };
    }

    /** Makes the defaults visible. A fit passes on only the keys that are set, so that the others can adapt to them. */
    static void showDefaults(Params stage) {
        for (Key<?> key : EstimatorKeys.all()) {
            Param<Object> param = stage.getParam(key.name());
            EstimatorKeys.defaultOf(key).ifPresent(value -> stage.setDefault(param, converted(param, value)));
        }
    }

    /** Sets a parameter by its name. Whole numbers are accepted for any number, and lists for arrays. */
    static void set(Params stage, String name, Object value) {
        if (!stage.hasParam(name)) {
            List<String> names = Stream.of(stage.params()).map(Param::name).toList();
            throw InvalidInputException.of("Invalid parameter: " + name + " (expected a key of the configuration that "
                    + stage.uid() + " takes"
                    + NearestName.to(name, names)
                            .map(near -> "; did you mean " + near + "?")
                            .orElse("") + ")");
        }
        stage.set(stage.getParam(name), converted(stage.getParam(name), value));
    }

    private static Object converted(Param<?> param, Object value) {
        if (value instanceof Number number) {
            if (param instanceof DoubleParam) {
                return number.doubleValue();
            }
            if (param instanceof LongParam) {
                return number.longValue();
            }
        }
        if (value instanceof List<?> list) {
            if (param instanceof StringArrayParam) {
                return list.stream().map(String::valueOf).toArray(String[]::new);
            }
            Stream<Number> numbers = list.stream().map(Number.class::cast);
            return param instanceof IntArrayParam
                    ? numbers.mapToInt(Number::intValue).toArray()
                    : numbers.mapToDouble(Number::doubleValue).toArray();
        }
        return value;
    }

    /** Returns the value of a parameter if it has been set. */
    static Optional<Object> value(Params stage, String name) {
        return stage.hasParam(name) && stage.isSet(stage.getParam(name))
                ? Optional.of(stage.getOrDefault(stage.getParam(name)))
                : Optional.empty();
    }

    /** Returns the value of a parameter as text if it has been set and is not empty. */
    static Optional<String> text(Params stage, String name) {
        return value(stage, name).map(KeyParams::written).filter(text -> !text.isEmpty());
    }

    /** Returns the keys that have been set, each as {@code KEY=VALUE}. */
    static List<String> assignments(Params stage) {
        return EstimatorKeys.all().stream()
                .flatMap(key -> value(stage, key.name()).stream().flatMap(value -> assignments(key, value)))
                .toList();
    }

    private static Stream<String> assignments(Key<?> key, Object value) {
        return key.equals(EstimatorKeys.RULE)
                ? Stream.of((String[]) value).map(option -> key.name() + "." + option)
                : Stream.of(key.name() + "=" + (namesData(key) ? quoted(written(value)) : written(value)));
    }

    private static boolean namesData(Key<?> key) {
        return key.name().endsWith("-column") || key.equals(Keys.DATA_POSITIVE_CLASS);
    }

    /** Writes a value as {@code --set} reads it. */
    private static String written(Object value) {
        if (value instanceof double[] numbers) {
            return Arrays.toString(numbers);
        }
        if (value instanceof String[] texts) {
            return Stream.of(texts).map(KeyParams::quoted).collect(Collectors.joining(", ", "[", "]"));
        }
        return value instanceof int[] numbers ? Arrays.toString(numbers) : String.valueOf(value);
    }

    private static String quoted(String text) {
        return com.fasterxml.jackson.databind.node.TextNode.valueOf(text).toString();
    }
}
