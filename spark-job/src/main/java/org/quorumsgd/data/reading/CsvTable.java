package org.quorumsgd.data.reading;

import com.univocity.parsers.common.TextParsingException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.io.IOUtils;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.data.text.CsvDialect;
import org.quorumsgd.data.text.CsvDialect.Quoting;
import org.quorumsgd.data.text.LongLines;
import org.quorumsgd.data.text.ReaderOptions;
import org.quorumsgd.data.text.RowNames;
import org.quorumsgd.data.text.TableLayout;
import org.quorumsgd.data.text.TextSample;
import org.quorumsgd.platform.io.HadoopFiles;

/**
 * Opens CSV files. Each file's first lines show its encoding, separator and header, and one pass over all rows surveys the columns.
 * The pass is repeated only if rows in the middle contradict the first lines.
 */
final class CsvTable {
    private static final List<Quoting> QUOTINGS = List.of(
            new Quoting(CsvDialect.BACKSLASH, false),
            new Quoting(CsvDialect.QUOTE, true),
            new Quoting(CsvDialect.BACKSLASH, true));

    private CsvTable() {}

    static RawTable open(ReadRequest request, SourceFiles files) {
        RawTable doubtful = null;
        InvalidInputException malformed = null;
        for (Quoting quoting : request.basic() ? QUOTINGS.subList(0, 1) : QUOTINGS) {
            try {
                RawTable table = surveyed(request, files, inspect(request, files, quoting));
                boolean isContradicted = quoting.equals(QUOTINGS.get(0))
                        && request.options().get("escape").isEmpty()
                        && table.surveys().values().stream().anyMatch(ColumnSurvey::hasDoubledQuotes);
                if (!isContradicted) {
                    return table;
                }
                doubtful = table;
            } catch (InvalidInputException e) {
                if (!e.problems().get(0).startsWith(CsvFile.MALFORMED)) {
                    throw e;
                }
                malformed = malformed == null ? e : malformed;
            }
        }
        if (doubtful == null) {
            throw Objects.requireNonNull(malformed);
        }
        return doubtful;
    }

    private static List<CsvFile> inspect(ReadRequest request, SourceFiles files, Quoting quoting) {
        Inspector inspector = new Inspector(
                request.options(),
                quoting,
                request.header().orElse(null),
                request.knownNames(),
                request.trained().map(TableReading::separator).orElse(""),
                request.followsTraining(),
                request.isScored(),
                request.basic());
        List<CsvFile> found = files.inspect(request.session(), inspector).stream()
                .flatMap(Arrays::stream)
                .toList();
        if (found.isEmpty()) {
            throw InvalidInputException.of(
                    "Invalid table " + request.path() + ": empty (expected a header, then rows)");
        }
        CsvFile first = found.get(0);
        if (request.basic() || !first.layout().header()) {
            return found.stream()
                    .map(file -> new CsvFile(file.name(), first.dialect(), first.layout(), first.hasShortHeader()))
                    .toList();
        }
        for (CsvFile file : found) {
            if (!lowerCase(file.layout().names())
                    .equals(lowerCase(first.layout().names()))) {
                throw InvalidInputException.of("Invalid header of " + file.name() + ": "
                        + String.join(", ", file.layout().names()) + " (expected the columns of " + first.name()
                        + " in any order: " + String.join(", ", first.layout().names()) + ")");
            }
        }
        return found;
    }

    private static Set<String> lowerCase(List<String> names) {
        return names.stream().map(name -> name.toLowerCase(Locale.ROOT)).collect(Collectors.toSet());
    }

    /** Inspects one file, and finds nothing if it is empty. */
    private record Inspector(
            ReaderOptions options,
            Quoting quoting,
            @Nullable Boolean header,
            Set<String> known,
            String trainedSeparator,
            boolean followsTraining,
            boolean isScored,
            boolean basic)
            implements SourceFiles.Inspection<CsvFile[]> {
        @Override
        public CsvFile[] of(HadoopFiles hadoop, Path file) throws IOException {
            if (options.get("lineSep").orElse("\n").matches("[\r\n]+")) {
                LongLines.refuse(hadoop, file);
            }
            try {
                return detect(hadoop, file);
            } catch (TextParsingException e) {
                if (!(e.getCause() instanceof ArrayIndexOutOfBoundsException)) {
                    throw e;
                }
                throw InvalidInputException.of(String.format(
                        Locale.ROOT,
                        "Invalid file %s: a wider row (expected at most %,d columns; store so many numbers as one array column of Parquet or JSON)",
                        file,
                        CsvDialect.mostColumns(options)));
            }
        }

        @SuppressWarnings("StreamResourceLeak") // the caller closes it
        private Stream<List<String>> allRows(HadoopFiles hadoop, Path file, CsvDialect dialect) {
            try {
                BufferedReader text =
                        new BufferedReader(new InputStreamReader(hadoop.decompressed(file), dialect.encoding()));
                return dialect.rows(text, options).onClose(() -> IOUtils.closeStream(text));
            } catch (IOException e) {
                throw TaskErrors.unreadable("file", file.toString(), "a file that can be read", e);
            }
        }

        private CsvFile[] detect(HadoopFiles hadoop, Path file) throws IOException {
            Optional<Charset> named = options.get(ReaderOptions.ENCODING).map(Charset::forName);
            // New data may be in UTF-8 although the training data needed the option.
            boolean isHint = followsTraining
                    && named.filter(encoding -> encoding.name().matches("windows-1252|ISO-8859-1"))
                            .isPresent();
            TextSample sample = TextSample.of(hadoop, file, named.filter(encoding -> !isHint), named);
            CsvDialect usual = CsvDialect.of(sample, options, quoting, basic, trainedSeparator, known.size());
            CsvDialect dialect = basic ? usual : usual.orSpaces(sample.head(), options, known);
            List<List<String>> head = dialect.rows(sample.head(), options);
            if (head.isEmpty()) {
                return new CsvFile[0];
            }
            List<List<String>> tail = sample.isWhole() ? head : dialect.rows(sample.tail(), options);
            Supplier<Stream<List<String>>> all = sample.isWhole() ? head::stream : () -> allRows(hadoop, file, dialect);
            TableLayout layout = basic
                    ? TableLayout.plain(head.get(0), Optional.ofNullable(header))
                    : new RowNames(dialect, sample.head(), options)
                            .in(TableLayout.of(head, tail, all, Optional.ofNullable(header), known, isScored), head);
            return new CsvFile[] {
                new CsvFile(file.toString(), dialect, layout, !basic && RowNames.isShort(layout, head))
            };
        }
    }

    private static RawTable surveyed(ReadRequest request, SourceFiles files, List<CsvFile> found) {
        Collection<List<CsvFile>> groups = found.stream()
                .collect(Collectors.groupingBy(
                        file -> List.of(file.dialect(), file.layout().names()),
                        LinkedHashMap::new,
                        Collectors.toList()))
                .values();
        ReaderOptions options = request.options();
        Function<SparkSession, Dataset<Row>> rows = session -> groups.stream()
                .map(group -> read(session, files, group, options))
                .reduce(Dataset::unionByName)
                .orElseThrow();
        CsvFile first = found.get(0);
        return new RawTable(
                rows,
                RawTable.Typing.UNTYPED,
                ColumnSurvey.of(rows.apply(request.session()), options),
                first.dialect().separator(),
                first.layout().header(),
                notes(found, options),
                false,
                value -> RowPlace.ofValue(value, files.hadoop(), found));
    }

    private static Dataset<Row> read(
            SparkSession session, SourceFiles files, List<CsvFile> group, ReaderOptions options) {
        Set<List<String>> skipped = new LinkedHashSet<>();
        group.forEach(file -> skipped.addAll(file.layout().skipped()));
        boolean isReport = group.stream().anyMatch(file -> file.layout().hasEmptyRows());
        return group.get(0)
                .read(session, files.only(group.stream().map(CsvFile::name).toList()), options, skipped, isReport);
    }

    private static List<String> notes(List<CsvFile> files, ReaderOptions options) {
        List<String> notes = new ArrayList<>();
        for (CsvFile file : files) {
            String name = new Path(file.name()).getName();
            if (file.dialect().encoding().equals(TextSample.WINDOWS.name())
                    && options.get(ReaderOptions.ENCODING).isEmpty()) {
                notes.add(name
                        + " is not in UTF-8 and is read as windows-1252; the option encoding names another encoding");
            }
            file.layout().notes().forEach(note -> notes.add(name + ": " + note));
        }
        int most = 10;
        return notes.size() <= most
                ? notes
                : Stream.concat(
                                notes.stream().limit(most),
                                Stream.of("There are " + (notes.size() - most) + " more such notes"))
                        .toList();
    }
}
