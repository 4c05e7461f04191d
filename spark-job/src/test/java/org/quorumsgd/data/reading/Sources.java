package org.quorumsgd.data.reading;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.spark.SparkConf;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.Quirk;
import org.quorumsgd.engine.QuorumKryoRegistrator;
import org.quorumsgd.engine.SparkDefaults;

/** Opens tables for the tests of reading. */
public final class Sources {
    private Sources() {}

    public static SparkSession session() {
        return SparkSession.builder()
                .config(QuorumKryoRegistrator.use(SparkDefaults.forTables(new SparkConf())))
                .master("local[1]")
                .config("spark.ui.enabled", "false")
                .config("spark.driver.host", "127.0.0.1")
                .config("spark.driver.bindAddress", "127.0.0.1")
                .getOrCreate();
    }

    public static Configuration configuration(Path path, String settings) {
        return ConfigurationLoader.fromText(
                "data { format = table, path = \"" + path + "\" }\n" + settings, "test", List.of());
    }

    /** Returns the typed rows as JSON. */
    static List<String> rows(SparkSession session, Path path, String settings) {
        return json(new TableOpener(configuration(path, settings)).open(session));
    }

    /** Does the same as a model with a quirk would. */
    static List<String> rows(SparkSession session, Path path, Quirk quirk) {
        return json(opener(path, Set.of(quirk)).open(session));
    }

    static TableOpener opener(Path path, Set<Quirk> quirks) {
        return new TableOpener(
                configuration(path, ""), new Precedent(Optional.empty(), quirks, Optional.empty(), false));
    }

    static List<String> json(Dataset<Row> rows) {
        return TaskErrors.unwrapped(() -> rows.toJSON().collectAsList());
    }

    static List<String> notes(SparkSession session, Path path, String settings) {
        TableOpener opener = new TableOpener(configuration(path, settings));
        opener.open(session);
        return opener.notes();
    }
}
