package org.quorumsgd.data.reading;

import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.types.IntegralType;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.data.text.ReaderOptions;
import org.quorumsgd.values.ColumnReading;
import org.quorumsgd.values.ColumnType;
import org.quorumsgd.values.WrittenForm;

/**
 * Chooses how the texts of new data are parsed. Every column keeps its training type, and its training form wherever the values allow
 * it. Another form is used only if the values prove it.
 */
final class NewDataForms {
    private final TableReading trained;
    private final RawTable table;
    private final StructType schema;
    private final ReaderOptions options;

    /** Whether some column shows that the decimal separator is that of training, and whether one shows that it is not. */
    private boolean provesSame;

    private boolean provesOther;

    NewDataForms(TableReading trained, RawTable table, StructType schema, ReaderOptions options) {
        this.trained = trained;
        this.table = table;
        this.schema = schema;
        this.options = options;
        for (ColumnReading column : trained.columns()) {
            survey(column).filter(survey -> column.type() == ColumnType.NUMBER).ifPresent(survey -> {
                provesSame |= survey.proves(column.decimalForm(trained.decimalComma()));
                provesOther |= survey.proves(other(column.decimalForm(trained.decimalComma())));
            });
        }
    }

    List<ColumnReading> columns() {
        return trained.columns().stream()
                .map(column -> survey(column)
                        .map(survey -> adapted(column.withMissing(options.missing()), survey))
                        .orElseGet(() -> unsurveyed(column)))
                .toList();
    }

    private Optional<ColumnSurvey> survey(ColumnReading column) {
        return TableReading.find(schema, column.name())
                .map(field -> table.surveys().get(field.name()));
    }

    private ColumnReading unsurveyed(ColumnReading column) {
        boolean hasIntegers = TableReading.find(schema, column.name())
                .filter(field -> field.dataType() instanceof IntegralType)
                .isPresent();
        return column.form() == WrittenForm.INTEGER && !hasIntegers
                ? column.withForm(WrittenForm.DECIMAL_POINT, "")
                : column;
    }

    private ColumnReading adapted(ColumnReading column, ColumnSurvey survey) {
        if (table.typing() == RawTable.Typing.UNTYPED && !survey.undecodable().isEmpty() && !survey.hasAccents()) {
            throw InvalidInputException.of(
                    "Invalid column " + column.name() + ": undecodable text such as " + survey.undecodable()
                            + " (expected one encoding from the start of the file on; save it in UTF-8)");
        }
        if (column.form() == WrittenForm.INTEGER && survey.fits(WrittenForm.INTEGER)) {
            return column;
        }
        if (column.type() == ColumnType.NUMBER && column.form() != WrittenForm.TIME_OF_DAY) {
            return column.withForm(decimal(column, survey), "");
        }
        if (column.type() != ColumnType.DATE && column.type() != ColumnType.TIMESTAMP) {
            return column;
        }
        for (WrittenForm given : List.of(WrittenForm.DATE_FORMAT, WrittenForm.TIMESTAMP_FORMAT)) {
            if (survey.distinct() > 0 && survey.fits(given)) {
                return column.withForm(given, options.pattern(given));
            }
        }
        boolean dayFirst = survey.fits(WrittenForm.DAY_FIRST);
        return dayFirst == survey.fits(WrittenForm.MONTH_FIRST)
                ? column
                : column.withForm(dayFirst ? WrittenForm.DAY_FIRST : WrittenForm.MONTH_FIRST, "");
    }

    private WrittenForm decimal(ColumnReading column, ColumnSurvey survey) {
        WrittenForm usual = column.decimalForm(trained.decimalComma());
        if (!survey.hasTwoMeanings()) {
            return survey.proves(other(usual)) ? other(usual) : usual;
        }
        if (options.decimal().isPresent()) {
            return options.decimal().get();
        }
        if (provesOther && !provesSame) {
            return other(usual);
        }
        boolean isSameKindOfFile = table.separator().equals(trained.separator());
        boolean isUsualEverywhere = usual == WrittenForm.DECIMAL_POINT && survey.fits(WrittenForm.PLAIN_NUMBER);
        if (!provesOther && (provesSame || isSameKindOfFile || isUsualEverywhere)) {
            return usual;
        }
        throw InvalidInputException.of("Invalid column " + column.name() + ": written as " + survey.example()
                + " (expected numbers that show their decimal separator, because this file is not written like the training data;"
                + " add \"decimal=.\" or \"decimal=,\" to data.options)");
    }

    private static WrittenForm other(WrittenForm decimal) {
        return decimal == WrittenForm.DECIMAL_COMMA ? WrittenForm.DECIMAL_POINT : WrittenForm.DECIMAL_COMMA;
    }
}
