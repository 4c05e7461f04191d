package org.quorumsgd.backend.saved;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.DataFormat;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Quirk;
import org.quorumsgd.data.reading.Precedent;
import org.quorumsgd.data.reading.TableReading;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.run.QuorumHash;
import org.quorumsgd.run.SeenRows;
import org.quorumsgd.run.SplitRule;
import org.quorumsgd.store.HadoopDirectory;

/** The files in which a run records, before its first round, what it has decided about its table. */
public record RecordedTable(HadoopDirectory directory, Configuration configuration, Set<Quirk> quirks) {

    /** Returns whether the run has written them. A preset writes its preparation last, and a PyTorch model its reading. */
    public boolean exist() {
        try {
            return directory.has(
                    configuration.value(Keys.MODEL_PYTHON).isEmpty() ? Preprocessing.FILE : TableReading.NAME);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns how the run itself reads and splits its table. */
    public Precedent own() {
        return new Precedent(reading(), quirks, split(), true);
    }

    /** Returns nothing for a PyTorch model. */
    public Optional<Preprocessing> preparation() {
        return read(Preprocessing.FILE, (file, json) -> Preprocessing.fromJson(text(json), file));
    }

    /** Returns nothing for images, and with basic detection. */
    Optional<TableReading> reading() {
        return read(TableReading.NAME, (file, json) -> TableReading.fromJson(text(json), file));
    }

    /** Returns nothing for images that no column has split. */
    Optional<SplitRule> split() {
        boolean isTable = configuration.value(Keys.DATA_FORMAT) == DataFormat.TABLE;
        return read(SplitRule.FILE, SplitRule::fromJson)
                .or(() -> isTable ? Optional.of(FormerSplit.of(this)) : Optional.empty());
    }

    public SeenRows seenRows() {
        return read(SeenRows.FILE, SeenRows::fromJson).orElse(SeenRows.UNKNOWN);
    }

    public String sha256(String name) {
        return read(name, (file, content) -> QuorumHash.sha256(content)).orElse("");
    }

    private <T> Optional<T> read(String name, BiFunction<String, byte[], T> parse) {
        try {
            if (!directory.has(name)) {
                return Optional.empty();
            }
            try (var in = directory.open(name)) {
                return Optional.of(parse.apply(directory.path() + "/" + name, in.readAllBytes()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String text(byte[] json) {
        return new String(json, StandardCharsets.UTF_8);
    }
}
