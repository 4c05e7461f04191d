package org.quorumsgd.store.mlflow;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.apache.commons.lang3.math.NumberUtils;

/** The environment variables that configure MLflow's clients. An empty one counts as unset. */
record MlflowVariables(Map<String, String> environment) {
    Optional<String> text(String name) {
        return Optional.ofNullable(environment.get(name)).filter(value -> !value.isBlank());
    }

    double number(String name, int usual, int least, int most) throws IOException {
        Optional<String> text = text(name);
        double value = text.isEmpty() ? usual : NumberUtils.toDouble(text.get(), Double.NaN);
        if (!(value >= least && value <= most)) {
            throw invalid(name, text.orElse(""), "a number from " + least + " to " + most);
        }
        return value;
    }

    static IOException invalid(String what, String value, String expected) {
        return new IOException("Invalid " + what + ": " + value + " (expected " + expected + ")");
    }

    /** Leaves out the values, which may be secrets. */
    @Override
    public String toString() {
        return "MLflow's variables";
    }
}
