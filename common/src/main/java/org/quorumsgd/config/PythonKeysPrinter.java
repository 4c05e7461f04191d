package org.quorumsgd.config;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Prints the {@link EstimatorKeys} as a Python module, so that the estimators know their parameters without a JVM. */
final class PythonKeysPrinter {
    private PythonKeysPrinter() {}

    static String module() {
        return """
                \"""The configuration keys that are parameters of the estimators.

                Generated from Keys.java by: %s
                \"""

                # ruff: noqa: E501
                # fmt: off
                from typing import Any, NamedTuple, TypedDict


                class Key(NamedTuple):
                    name: str
                    keyword: str
                    type: Any
                    default: Any
                    automatic: bool
                    help: str


                class Keywords(TypedDict, total=False):
                %s

                # From so many trained parameters on, a model is large.
                LARGE = %d

                KEYS = (
                %s)
                """.formatted(
                        ReferencePrinter.COMMAND,
                        lines(key -> keyword(key) + ": " + type(key)
                                + (key.equals(EstimatorKeys.RULE) ? " | dict[str, Any]" : "") + " | None"),
                        LongRounds.LARGE,
                        lines(PythonKeysPrinter::declaration));
    }

    private static String lines(Function<Key<?>, String> line) {
        return EstimatorKeys.all().stream()
                .map(key -> "    " + line.apply(key) + "\n")
                .collect(Collectors.joining());
    }

    private static String declaration(Key<?> key) {
        return "Key(%s, %s, %s, %s, %s, %s),"
                .formatted(
                        literal(key.name()),
                        literal(keyword(key)),
                        type(key),
                        EstimatorKeys.defaultOf(key)
                                .map(PythonKeysPrinter::literal)
                                .orElse("None"),
                        literal(EstimatorKeys.isAutomatic(key)),
                        literal(EstimatorKeys.help(key)));
    }

    private static String keyword(Key<?> key) {
        return key == Keys.LEARNING_RATE_INITIAL
                ? "learning_rate"
                : key.name().replaceFirst("^data\\.", "").replaceAll("[.-]", "_");
    }

    private static String type(Key<?> key) {
        return switch (key.kind()) {
            case NUMBER -> "float";
            case INTEGER, LONG -> "int";
            case FLAG -> "bool";
            case TEXT -> "str";
            case NUMBERS -> "list[float]";
            case INTEGERS -> "list[int]";
            case TEXTS -> "list[str]";
        };
    }

    private static String literal(Object value) {
        if (value instanceof List<?> list) {
            return list.stream().map(PythonKeysPrinter::literal).collect(Collectors.joining(", ", "[", "]"));
        }
        if (value instanceof Boolean flag) {
            return flag ? "True" : "False";
        }
        return value instanceof String text
                ? '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"'
                : value.toString();
    }
}
