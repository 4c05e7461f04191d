package org.quorumsgd.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.quorumsgd.platform.driver.Platform;

/** Runs several commands in one new JVM, which has only Spark and one of Quorum's jars on its class path. */
final class PlainJava {
    private static final String SEPARATOR = ";";

    private PlainJava() {}

    /** Runs the commands that semicolons separate, and prints {@code COMMAND ends with CODE} after each. */
    public static void main(String[] arguments) throws IOException {
        Platform.prepare().forEach(System.err::println);
        int from = 0;
        for (int i = 0; i < arguments.length; i++) {
            if (arguments[i].equals(SEPARATOR)) {
                int code = Quorum.execute(Arrays.copyOfRange(arguments, from, i));
                System.out.println(arguments[from] + " ends with " + code);
                from = i + 1;
            }
        }
        System.exit(0);
    }

    static Path coreJar() {
        return Path.of(System.getProperty("quorum.core.jar"));
    }

    /**
     * @param java the program and its options
     * @param commands each with blanks between its arguments; paths are relative to the directory
     */
    static JobProcess start(Path directory, List<String> java, Path jar, String... commands) {
        List<String> command = new ArrayList<>(List.of("env", "-C", directory.toString()));
        command.addAll(java);
        command.addAll(List.of(
                "-Xmx1g",
                "@" + JobProcess.REPOSITORY.resolve("conf/jvm.options"),
                "-Dlog4j2.configurationFile=" + JobProcess.REPOSITORY.resolve("conf/log4j2.properties"),
                "-Dspark.master=local[2]",
                "-Dspark.ui.enabled=false",
                "-cp",
                JobProcess.SPARK_HOME + "/jars/*:" + jar + ":"
                        + PlainJava.class
                                .getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                                .getPath(),
                PlainJava.class.getName()));
        for (String words : commands) {
            command.addAll(List.of((words + " " + SEPARATOR).split(" ", -1)));
        }
        return JobProcess.start(directory, command.toArray(String[]::new));
    }

    /** Writes the configuration of the pinned run and returns the command that trains it into the folder {@code pinned}. */
    static String pinnedRun(Path directory) throws IOException {
        Files.writeString(
                directory.resolve("pinned.conf"),
                "model.preset = table, data { label-column = y, table = \"%s\" }\n%s"
                        .formatted(TablePresetTest.PINNED_TABLE, TablePresetTest.PINNED_SETTINGS));
        return "train pinned.conf --out . --run-id pinned";
    }
}
