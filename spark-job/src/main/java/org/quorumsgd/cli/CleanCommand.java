package org.quorumsgd.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.hadoop.conf.Configuration;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Problems;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.store.HadoopDirectory;
import org.quorumsgd.store.OldNights;
import org.quorumsgd.training.session.SparkContexts;
import org.quorumsgd.training.workload.ByteSizes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorum clean --older-than 30d}: old nights and event logs. */
@Command(
        name = "clean",
        description = "Lists old nightly batches and their Spark event logs; deletes them with --delete.",
        mixinStandardHelpOptions = true)
final class CleanCommand implements Callable<Integer> {
    private static final Pattern AGE = Pattern.compile("(\\d{1,5})([dw])");

    @Option(
            names = "--older-than",
            required = true,
            paramLabel = "AGE|DATE",
            description = "An age in days or weeks, such as 30d or 8w, or the first night to keep, such as 2026-01-31.")
    private String olderThan = "";

    @Option(names = "--out", paramLabel = "DIR", description = "Directory that runs are written to. Default: runs.")
    private String out = Keys.OUTPUT_DIR.defaultValue();

    @Option(names = "--delete", description = "Deletes the nights and logs instead of only listing them.")
    private boolean delete;

    private final PrintStream console = System.out;
    private final Configuration hadoop = SparkContexts.hadoop();

    @Override
    public Integer call() throws IOException {
        Problems problems = new Problems();
        LocalDate before = before(LocalDate.now(ZoneOffset.UTC));
        if (before == null) {
            problems.invalid("--older-than", olderThan, "an age such as 30d or 8w, or a date such as 2026-01-31");
        }
        try {
            if (!HadoopDirectory.of(hadoop, out).exists()) {
                problems.invalid("--out", out, "a directory that runs were written to");
            }
        } catch (IOException e) {
            problems.invalid("--out", out, "a directory that can be read: " + e.getMessage());
        }
        problems.throwIfAny();
        if (before == null) {
            throw new IllegalStateException("no date and no problem");
        }
        OldNights old = OldNights.find(hadoop, out, before);
        long bytes = old.found().stream().mapToLong(OldNights.Old::bytes).sum();
        old.found()
                .forEach(each -> console.printf(
                        Locale.ROOT,
                        "  %s  %10s  %s%n",
                        each.date(),
                        ByteSizes.text(each.bytes()),
                        each.path().toUri().getPath()));
        String all = old.found().size() + " from before " + before + ", " + ByteSizes.text(bytes);
        if (delete) {
            old.delete();
            console.println("Deleted " + all);
            for (OldNights.Old each : old.found()) {
                if (HadoopDirectory.of(hadoop, each.path().toString()).exists()) {
                    console.println("Kept the files in " + each.path() + " that Quorum has not written");
                }
            }
        } else {
            console.println(all + (old.found().isEmpty() ? "" : "; the same command with --delete deletes them"));
        }
        return ExitCode.DONE.code;
    }

    private @Nullable LocalDate before(LocalDate today) {
        Matcher age = AGE.matcher(olderThan);
        if (age.matches()) {
            long number = Long.parseLong(age.group(1));
            return today.minusDays(age.group(2).equals("w") ? 7 * number : number);
        }
        try {
            return LocalDate.parse(olderThan);
        } catch (DateTimeParseException e) {
            return null;
        }
    }
}
