package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.RuleSettings;
import org.quorumsgd.platform.driver.Versions;
import org.quorumsgd.quorum.LowPassFilter;
import org.quorumsgd.quorum.QuorumState;
import org.quorumsgd.rule.CouplingRule;
import org.quorumsgd.rule.Round;
import org.quorumsgd.rule.Slice;
import org.quorumsgd.rule.Update;
import org.quorumsgd.run.MetricsTable;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Vector;

/** {@code algorithm} names a user's class. */
final class OwnRuleTest {
    private static final String OWN = OwnRuleTest.class.getName() + "$";
    private static final String DIGITS = """
            agents = 4, batch-size = 8, rounds = 8, coupling.period = 2, learning-rate.initial = 0.05, theory.lanczos-steps = 0
            model { preset = mlp, hidden = [8] }
            data.format = digits
            """;
    private static final String QUADRATIC =
            "problem = quadratic, agents = 3, rounds = 8, checkpoint.every-rounds = 2, theory.lanczos-steps = 0";
    private static final AtomicBoolean HAS_INITIALISED_NO_RULE = new AtomicBoolean();
    private static final AtomicBoolean FAILS = new AtomicBoolean();

    @TempDir
    private Path directory;

    public static final class NoRule {
        static {
            HAS_INITIALISED_NO_RULE.set(true);
        }
    }

    /** It keeps numbers, gains and a second vector. */
    public static final class Remembering implements CouplingRule {
        private static final long serialVersionUID = 1L;
        private final float share;

        public Remembering(RuleSettings settings) {
            share = (float) settings.number("share", 0.5, 0, 1)
                    * (settings.choice("way", "plain", "half").equals("half") ? 0.5f : 1);
            settings.byDefault(Keys.COUPLING_PERIOD, 3);
            settings.refuse(settings.value(Keys.AGENTS) < 2, Keys.AGENTS, "at least 2");
        }

        @Override
        public boolean beginsAtQuorum() {
            return false;
        }

        @Override
        public QuorumState start(Vector centre) {
            return new QuorumState(centre, centre.zeros());
        }

        @Override
        public double[] gains(Round round) {
            double[] gains = round.gains();
            gains[0] /= round.memory().merge("rounds", 1.0, Double::sum);
            return gains;
        }

        @Override
        public Update update(Round round) {
            round.report("rounds", round.memory().getOrDefault("rounds", 0.0));
            long step = round.step();
            return slice -> {
                if (FAILS.get() && step > 15) {
                    throw new IllegalStateException("two\nlines");
                }
                Vector smooth = slice.state().rate().copy();
                smooth.moveTowards(slice.centre(), share);
                return new QuorumState(smooth, smooth);
            };
        }
    }

    public static final class Forgetful implements CouplingRule {
        private static final long serialVersionUID = 1L;
        private int rounds;

        @Override
        public Update update(Round round) {
            float factor = 1f / ++rounds;
            return slice -> {
                Vector next = slice.centre().copy();
                next.scale(factor);
                return QuorumState.of(next);
            };
        }
    }

    public static final class Clinging implements CouplingRule {
        private static final long serialVersionUID = 1L;

        @Override
        public Update update(Round round) {
            return slice -> QuorumState.of(slice.agents().get(round.step() > 0 ? 0 : 1));
        }
    }

    public static final class TooShort implements CouplingRule {
        private static final long serialVersionUID = 1L;

        @Override
        public Update update(Round round) {
            return slice -> QuorumState.of(HeapVector.zeros(0));
        }
    }

    public static final class Filtering implements CouplingRule {
        private static final long serialVersionUID = 1L;

        @Override
        public boolean beginsAtQuorum() {
            return false;
        }

        @Override
        public Update update(Round round) {
            return round.follow(new LowPassFilter());
        }
    }

    public static final class Careless implements CouplingRule {
        private static final long serialVersionUID = 1L;

        public Careless(RuleSettings settings) {
            settings.number("clip", Double.POSITIVE_INFINITY, 0, Double.POSITIVE_INFINITY);
        }

        @Override
        public Update update(Round round) {
            return Slice::state;
        }
    }

    @Test
    void aRuleThatFollowsTheLowPassFilterIsEasgdEvenWithRareExchanges() throws IOException {
        Training training = Training.of(directory, QUADRATIC + ", coupling.every-rounds = 2, quorum.reported = quorum");
        training.run("own", "--set=algorithm=" + OWN + "Filtering");
        training.run("easgd", "--set=algorithm=easgd");

        assertThat(training.files("own").quorum())
                .isEqualTo(training.files("easgd").quorum());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Missing     | seed=1         | Invalid algorithm: %s (expected a class on the class path; add its jar with --jars or spark.jars)
            NoRule      | seed=1         | Invalid algorithm: %s (expected a class that implements org.quorumsgd.rule.CouplingRule)
            Remembering | rule.shares=1  | Unknown key rule.shares (%s has rule.share, rule.way)
            Forgetful   | rule.share=1   | Unknown key rule.share (%s has no options)
            Remembering | rule.share=1.5 | Invalid rule.share: 1.5 (expected a number from 0.0 to 1.0)
            Remembering | rule.way=full  | Invalid rule.way: full (expected one of plain, half)
            Remembering | agents=1       | Invalid agents: 1 (expected at least 2)
            """)
    void whatIsWrongGetsOneLineBeforeTraining(String name, String setting, String line) throws IOException {
        InProcess run =
                Training.of(directory, QUADRATIC).run("run", "--set=algorithm=" + OWN + name, "--set=" + setting);

        assertThat(run.err()).containsExactly(line.formatted(OWN + name));
        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(directory.resolve("run")).doesNotExist();
        assertThat(HAS_INITIALISED_NO_RULE).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "Clinging, cannot be sent to executors",
        "TooShort, Invalid length of the quorum variable: 0",
        "Careless, Invalid default of rule.clip: Infinity"
    })
    void aRuleThatCannotWorkGetsOneLine(String name, String cause) throws IOException {
        InProcess run = Training.of(directory, QUADRATIC).run("run", "--set=algorithm=" + OWN + name);

        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err()).singleElement().asString().contains(OWN + name, cause);
    }

    @ParameterizedTest
    @ValueSource(strings = {"packed", "sharded"})
    void afterAnExceptionTheRunResumesWithItsOptionsAndMemory(String placement) throws IOException {
        Training training = Training.of(
                directory,
                QUADRATIC + ", rule.way = half, placement = " + placement + ", algorithm = \"" + OWN + "Remembering\"");
        assertThat(training.run("whole").exitCode()).isZero();
        FAILS.set(true);
        InProcess failed = training.run("run");
        FAILS.set(false);

        assertThat(failed.exitCode()).isEqualTo(2);
        assertThat(failed.err())
                .singleElement()
                .asString()
                .contains("has failed in update after step 18 at OwnRuleTest.java:", "two", "lines");
        assertThat(training.run("run", "--resume", "--set=rule.share=0.25").err())
                .singleElement()
                .asString()
                .startsWith("Invalid rule.share: 0.25 (expected 0.5,");
        assertThat(training.run("run", "--resume").out()).contains("Resuming after round 4");
        RunFiles run = training.files("run");
        assertThat(run.summary().quorumSha256())
                .isEqualTo(training.files("whole").summary().quorumSha256());
        assertThat(run.manifest().configuration())
                .containsEntry("algorithm", OWN + "Remembering")
                .containsEntry("rule", Map.of("share", 0.5, "way", "half"));
        assertThat(run.rows(MetricsTable.SCHEMA))
                .extracting(row -> row.text(MetricsTable.NAME) + " " + row.number(MetricsTable.VALUE))
                .containsExactlyElementsOf(IntStream.rangeClosed(1, 8)
                        .mapToObj(round -> "rule_rounds " + round + ".0")
                        .toList());
    }

    @Test
    void theCheckFindsAFieldThatChanges() throws IOException {
        InProcess check = check(QUADRATIC, OWN + "Forgetful");

        assertThat(check.exitCode()).isEqualTo(2);
        assertThat(check.err()).singleElement().asString().contains("the runs resumed and packed differ after round 5");
        assertThat(directory.resolve("runs")).isNotEmptyDirectory();
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "qsgd",
                "easgd",
                "sd-qsgd",
                "none",
                "local-sgd",
                "lookahead",
                "slowmo",
                "bmuf",
                "diloco",
                "spectral"
            })
    void ourOwnRulesPassTheCheck(String algorithm) throws IOException {
        assertPasses(check(QUADRATIC, algorithm), algorithm, 4);
    }

    @Tag("slow")
    @Test
    void eachGroupHasItsOwnMemoryAndCannotBeSharded() throws IOException {
        assertPasses(check(QUADRATIC + ", agents = 4, groups = 2", OWN + "Remembering"), OWN + "Remembering", 3);
    }

    @Tag("native")
    @Test
    void theExamplesPassTheCheckAreRankedAndNeedNoJarAfterwards() throws IOException {
        String batch = directory.resolve("rules").toString();
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader jar = new URLClassLoader(
                new URL[] {ExampleRules.jar(directory).toUri().toURL()}, before)) {
            Thread.currentThread().setContextClassLoader(jar);
            for (String rule : List.of("org.example.LossGains", "org.example.SoftClipFilter", "spectral")) {
                assertPasses(check(DIGITS, rule), rule, 4);
            }
            InProcess ranked = InProcess.run(
                    "batch",
                    ExampleRules.PROJECT + "/compare.conf",
                    "--set=epochs=1",
                    "--set=theory.lanczos-steps=0",
                    "--out=" + directory,
                    "--run-id=rules");
            assertThat(ranked.exitCode()).as("%s", ranked).isZero();
            assertThat(String.join("\n", ranked.out())).contains("qsgd", "TrimmedMean", "LossGains", "SoftClipFilter");
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }

        String run = batch + "/algorithm=org.example.LossGains,seed=1";
        for (List<String> command : List.of(
                List.of("report", batch),
                List.of("export", batch, "--to", directory + "/export"),
                List.of("export", batch, "--to", directory + "/export"),
                List.of("score", run, "--to", directory + "/scored"))) {
            InProcess done = InProcess.run(command.toArray(String[]::new));
            assertThat(done.exitCode()).as("%s", done).isZero();
        }
        assertThat(Stream.of("qsgd", "org.example.TrimmedMean", "org.example.LossGains", "org.example.SoftClipFilter")
                        .map(rule -> new RunFiles(Path.of(batch, "algorithm=" + rule + ",seed=1"))
                                .summary()
                                .quorumSha256()))
                .doesNotHaveDuplicates();
        assertThat(Path.of(run, "report.html")).content().contains("rule_leader_share");
    }

    @Test
    void theExampleProjectDependsOnThisVersion() {
        assertThat(ExampleRules.PROJECT.resolve("pom.xml"))
                .content()
                .contains("<version>" + Versions.quorum() + "</version>");
    }

    private InProcess check(String configuration, String algorithm) throws IOException {
        Path file = Files.writeString(directory.resolve("check.conf"), configuration);
        return InProcess.run(
                "check-rule", file.toString(), "--set=algorithm=" + algorithm, "--out=" + directory.resolve("runs"));
    }

    private void assertPasses(InProcess check, String algorithm, int runs) {
        assertThat(check.out())
                .as("%s", check)
                .endsWith(algorithm + " gives the same bits in these " + runs + " runs.");
        assertThat(check.exitCode()).isZero();
        assertThat(directory.resolve("runs")).isEmptyDirectory();
    }
}
