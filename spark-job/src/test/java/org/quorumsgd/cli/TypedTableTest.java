package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code train DATA} on a table as people type it. */
@Tag("slow")
final class TypedTableTest {
    @TempDir
    private Path directory;

    private InProcess train(String header, String odd, String... more) throws IOException {
        Stream<String> rows = IntStream.range(0, 600)
                .mapToObj(i -> (i == 300 ? odd : i * 37 % 601 + ".25") + "," + i % 50 + "," + i * 37 % 601 / 301);
        Path file = Files.write(
                directory.resolve("rows.csv"),
                Stream.concat(Stream.of(header), rows).toList());
        Stream<String> arguments = Stream.of(
                "train", file.toString(), "--label=y", "--set=effort=fast", "--out=" + directory, "--run-id=run");
        return InProcess.run(Stream.concat(arguments, Stream.of(more)).toArray(String[]::new));
    }

    @Test
    void oneTypoStopsTheTrainingUnlessItsColumnIsLeftOut() throws IOException {
        InProcess stopped = train("balance,age,y", "312.99-");
        assertThat(stopped.exitCode()).as("%s", stopped).isEqualTo(2);
        assertThat(stopped.err())
                .singleElement()
                .asString()
                .contains("column balance", "312.99-", "correct that in the file", "\"!balance\"");
        assertThat(directory.resolve("run")).doesNotExist();

        InProcess without = train("balance,age,y", "312.99-", "--set=data.features=[\"*\", \"!balance\"]");
        assertThat(without.exitCode()).as("%s", without).isZero();
    }

    @Test
    void anIdentifierIsLeftOutWhateverItsValuesLookLike() throws IOException {
        InProcess trained = train("order_id,age,y", "C536379");

        assertThat(trained.exitCode()).as("%s", trained).isZero();
        assertThat(trained.toString()).contains("Left out: order_id");
    }

    @Test
    void aFinalTrainingKeepsTheMetricThatDecidesWhetherItIsLevelled() throws IOException {
        InProcess trained =
                train("balance,age,y", "282.25", "--set=selection.refit=true", "--set=selection.metric=accuracy");

        assertThat(trained.exitCode()).as("%s", trained).isZero();
        assertThat(trained.toString()).doesNotContain("has no effect");
        assertThat(directory.resolve("run/final/manifest.json"))
                .content()
                .containsPattern("\"metric\" *: \"accuracy\"");
    }

    @Test
    void theLabelIsFoundInAnotherLetterCase() throws IOException {
        InProcess trained = train("BALANCE,AGE,Y", "282.25");

        assertThat(trained.exitCode()).as("%s", trained).isZero();
        assertThat(new RunFiles(directory.resolve("run")).summary().testError()).isLessThan(0.1);
    }
}
