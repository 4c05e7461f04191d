package org.quorumsgd.cli;

import java.io.IOException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Batch;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Problems;
import org.quorumsgd.report.ShellText;
import org.quorumsgd.run.BatchCommands;
import org.quorumsgd.run.RunIds;
import org.quorumsgd.training.batch.BatchNotification;
import org.quorumsgd.training.batch.LastNight;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Which runs a batch has, what it is called and where it writes. */
final class BatchOptions {
    private static final String SEEDS = "batch.grid.seed";
    private static final String NOTIFY_VARIABLE = "QUORUM_NOTIFY";

    @Parameters(
            arity = "1..*",
            paramLabel = "CONF",
            description =
                    "HOCON files, local or on any Hadoop file system. Several files make one batch, and each may have a batch section or be a single run.")
    private List<String> files = List.of();

    @Option(
            names = "--set",
            paramLabel = "path=value",
            description = "Overrides a key of every configuration; may be given several times.")
    private List<String> overrides = new ArrayList<>();

    @Option(names = "--out", paramLabel = "DIR", description = "Directory in which the batch directory is created.")
    private @Nullable String out;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description =
                    "Name of the batch. Default: the name in its file or, for several files, the name of their directory.")
    private @Nullable String name;

    @Option(
            names = "--run-id",
            paramLabel = "ID",
            description = "Name of the batch directory; default: the batch's name and the time.")
    private @Nullable String runId;

    @Option(
            names = "--date",
            paramLabel = "DATE",
            description =
                    "Date of a scheduled batch, such as 2026-01-31, or today (in UTC). The batch directory is NAME-DATE; if it exists, only what failed or is missing is run.")
    private @Nullable String date;

    /** A batch that goes on past midnight stays one night. */
    private final LocalDate today = LocalDate.now(ZoneOffset.UTC);

    @Option(
            names = "--resume",
            description =
                    "Resumes the batch with this --run-id: runs what failed or is missing, with the same results as an uninterrupted batch.")
    private boolean resume;

    @Option(
            names = "--notify",
            paramLabel = "URL|COMMAND",
            description =
                    "A URL or a shell command that receives JSON when the batch ends: the exit code, the runs by status, and the changes since earlier nights.")
    private @Nullable String notify;

    @Option(
            names = "--notify-file",
            paramLabel = "FILE",
            description =
                    "File that holds the value of --notify, to keep it secret. Without either option, the environment variable "
                            + NOTIFY_VARIABLE + " is used.")
    private @Nullable String notifyFile;

    /** Adds every problem of the options themselves. */
    void check(Problems problems) {
        if (resume && runId == null && date == null) {
            problems.invalid("--run-id", "none", "the batch to resume");
        }
        if (date != null && runId != null) {
            problems.invalid("--run-id", runId, "no such option with --date, which names the batch directory");
        }
        if (date != null && night().isEmpty()) {
            problems.invalid("--date", date, "a date such as 2026-01-31, or today");
        }
        notifyTarget(problems).ifPresent(target -> BatchNotification.check(target, problems));
    }

    /** Returns the file if it is the only one, has no batch section, and every option is one that {@code train} has too. */
    Optional<ConfigurationFile> singleRun() {
        boolean hasOptions = resume || Stream.of(name, date, notify, notifyFile).anyMatch(Objects::nonNull);
        return files.size() > 1 || hasOptions
                ? Optional.empty()
                : Optional.of(new ConfigurationFile(files.get(0), overrides)).filter(file -> !file.isBatch());
    }

    /** Takes the next night as the date, if the batch starts from last night and no option names its directory. */
    void assumeNextNight(Batch batch, org.apache.hadoop.conf.Configuration hadoop) throws IOException {
        if (date == null
                && runId == null
                && batch.runs().stream().anyMatch(run -> run.configuration().startsFromLastNight())) {
            date = new LastNight(hadoop, output(batch), name(batch), today)
                    .next()
                    .toString();
        }
    }

    private Optional<String> notifyTarget(Problems problems) {
        return BatchNotification.target(notify, notifyFile, System.getenv(NOTIFY_VARIABLE), problems);
    }

    /**
     * All runs of all files.
     *
     * @throws InvalidInputException with the problems of all files
     */
    Batch load() {
        return load(overrides);
    }

    private Batch load(List<String> settings) {
        List<ConfigurationFile> sources = files.stream()
                .map(file -> new ConfigurationFile(file, settings))
                .toList();
        if (sources.size() == 1) {
            return sources.get(0).loadBatch();
        }
        Problems problems = new Problems();
        Map<String, Batch> byFile = new LinkedHashMap<>();
        for (ConfigurationFile source : sources) {
            try {
                Batch batch = source.isBatch() ? source.loadBatch() : Batch.of(source.load());
                if (byFile.put(source.name(), batch) != null) {
                    problems.invalid("configuration file", source.file(), "files of different names");
                }
            } catch (InvalidInputException e) {
                e.problems().forEach(problem -> problems.add(source.file() + ": " + problem));
            }
        }
        if (out == null) {
            requireOneOutput(byFile, problems);
        }
        Batch.checkDiffer(byFile, problems);
        problems.throwIfAny();
        return Batch.joined(byFile);
    }

    private static void requireOneOutput(Map<String, Batch> byFile, Problems problems) {
        List<String> outputs = byFile.values().stream()
                .map(batch -> batch.runs().get(0).configuration().value(Keys.OUTPUT_DIR))
                .distinct()
                .toList();
        if (outputs.size() > 1) {
            problems.invalid("output.dir", String.join(" and ", outputs), "the same in all files, or --out");
        }
    }

    /**
     * How to go on with the batch, for a reader of its page.
     *
     * @param master of a cluster; local ones need not be said
     */
    BatchCommands commands(Batch batch, String id, String master) {
        List<String> words = new ArrayList<>(List.of("bin/quorum", "batch"));
        words.addAll(files);
        overrides.stream()
                .filter(each -> !each.startsWith(SEEDS + "="))
                .forEach(each -> words.addAll(List.of("--set", each)));
        Stream.of("--out", "--name").forEach(option -> {
            String value = option.equals("--out") ? out : name;
            if (value != null) {
                words.addAll(List.of(option, value));
            }
        });
        if (!master.startsWith("local")) {
            words.addAll(List.of("--master", master));
        }
        String anew = words.stream().map(ShellText::quoted).collect(Collectors.joining(" "));
        String directory = night().map(date -> " --date " + date).orElse(" --run-id " + id + " --resume");
        String statedSeeds = overrides.stream()
                .filter(each -> each.startsWith(SEEDS + "="))
                .map(each -> " --set " + ShellText.quoted(each))
                .collect(Collectors.joining());
        String resume = anew + statedSeeds + directory;
        List<Long> seeds = batch.runs().stream()
                .map(run -> run.configuration().value(Keys.SEED))
                .distinct()
                .toList();
        List<Long> more = new ArrayList<>(seeds);
        more.add(1 + Collections.max(seeds));
        List<String> reseeded = new ArrayList<>(overrides);
        reseeded.add(SEEDS + "=" + more);
        try {
            List<String> labels =
                    load(reseeded).runs().stream().map(Batch.Run::label).toList();
            boolean grows = batch.runs().stream().map(Batch.Run::label).allMatch(labels::contains);
            return new BatchCommands(resume, grows ? anew + directory : anew, seeds);
        } catch (InvalidInputException e) { // seeds are in a list, or drawn
            return new BatchCommands(resume, null, seeds);
        }
    }

    /** What nights of the same batch have in common. */
    String name(Batch batch) {
        return name == null && files.size() == 1 ? first(batch).value(Keys.NAME) : name();
    }

    /** What a batch is called whose files are refused. */
    String idOfRefused() {
        String called =
                name == null && files.size() == 1 ? new ConfigurationFile(files.get(0), List.of()).name() : name();
        return runId != null
                ? runId
                : night().map(date -> RunIds.ofNight(called, date)).orElse(called);
    }

    private String name() {
        if (name != null) {
            return name;
        }
        String path = files.get(0);
        String parent = path.contains("/") ? path.substring(0, path.lastIndexOf('/')) : "";
        String directory = parent.substring(parent.lastIndexOf('/') + 1);
        return directory.isEmpty() ? "batch" : directory;
    }

    String id(Batch batch, Instant start) {
        if (runId != null) {
            return runId;
        }
        return night().map(each -> RunIds.ofNight(name(batch), each)).orElseGet(() -> RunIds.of(name(batch), start));
    }

    /** Of a batch that a scheduler does every night. */
    Optional<LocalDate> night() {
        if (date == null) {
            return Optional.empty();
        }
        try {
            return Optional.of(date.equals("today") ? today : LocalDate.parse(date));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }

    String output(Batch batch) {
        return out != null ? out : first(batch).value(Keys.OUTPUT_DIR);
    }

    /** Returns the output directory if the command line names one. */
    Optional<String> out() {
        return Optional.ofNullable(out);
    }

    /** Whether what is there already may be gone on with. */
    boolean resume() {
        return resume || date != null;
    }

    /** Nobody where the option itself is wrong. */
    Optional<BatchNotification> notification() {
        Problems problems = new Problems();
        Optional<String> target = notifyTarget(problems);
        target.ifPresent(each -> BatchNotification.check(each, problems));
        return problems.isEmpty() ? target.map(BatchNotification::new) : Optional.empty();
    }

    private static Configuration first(Batch batch) {
        return batch.runs().get(0).configuration();
    }
}
