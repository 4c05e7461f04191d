package org.quorumsgd.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

final class VerdictTest {
    private static final Pattern NAME = Pattern.compile("\\bc\\d\\b");

    private static ComparedRun run(String group, int seed, String status, double loss) {
        RunResult result = new RunResult(
                new LocalDirectory(Path.of(group + "-" + seed)),
                status,
                null,
                seed,
                Instant.EPOCH,
                null,
                List.of(),
                new RunData("rows", Map.of(), Map.of()),
                List.of(),
                "",
                Optional.empty(),
                Map.of("validation_loss", loss),
                List.of(),
                Optional.empty(),
                true,
                List.of());
        return new ComparedRun(group + "-" + seed, group, status, null, result);
    }

    @Test
    void aSurvivorDoesNotWin() {
        List<ComparedRun> runs = new ArrayList<>();
        for (int seed = 1; seed <= 4; seed++) {
            runs.add(run("bold", seed, seed == 1 ? "done" : "diverged", 0.03));
            runs.add(run("frail", seed, seed == 1 ? "failed" : "done", 0.1));
            runs.add(run("timid", seed, "done", 0.25));
        }

        assertThat(Comparison.of(runs, null).verdict().sentences())
                .containsExactly(
                        "timid is best: validation loss 0.25, the mean of 4 seeds.",
                        "Ranked lower for their lost runs: frail (1 of 4 seeds failed) and bold (3 of 4 seeds diverged).");
    }

    /** At most four configurations, so that every list names all of its members. */
    @Test
    void noTwoSentencesContradictEachOther() {
        Random random = new Random(1);
        Set<String> met = new TreeSet<>();
        for (int batch = 0; batch < 3_000; batch++) {
            Comparison comparison = Comparison.of(randomRuns(random), null);
            Ranking ranking = comparison.rankings().get(0);
            if (ranking.ranked().isEmpty()) {
                continue;
            }
            List<String> lines = comparison.verdict().lines();
            SeedGroup best = ranking.groups().get(0);
            Set<String> different = names(lines, "a significant difference", met);
            Set<String> better = names(lines, "significantly worse than", met);
            Set<String> alike = names(lines, "cannot distinguish", met);
            Set<String> unsure = names(lines, "which is not significant", met);
            Set<String> equal = names(lines, "equally good", met);
            Set<String> lower = names(lines, "Ranked lower", met);
            Set<String> willDo = names(lines, "will do", met);
            String all = String.join("\n", lines);

            assertThat(ranking.ranked()).as(all).allMatch(group -> group.lostShare() >= best.lostShare());
            assertThat(lines.get(0).matches(".*(diverged|failed).*")).as(all).isEqualTo(best.lostShare() > 0);
            assertThat(different)
                    .as(all)
                    .noneMatch(name -> alike.contains(name) || equal.contains(name) || willDo.contains(name));
            assertThat(lower)
                    .as(all)
                    .noneMatch(name -> alike.contains(name)
                            || equal.contains(name)
                            || willDo.contains(name)
                            || different.contains(name));
            assertThat(ranking.groups())
                    .as(all)
                    .filteredOn(group -> group.lostShare() > best.lostShare())
                    .allMatch(group -> lower.contains(group.name()));
            if (all.contains("All other configurations") || all.contains("cannot be tested")) {
                assertThat(unsure).as(all).isEmpty();
                assertThat(willDo).as(all).isEmpty();
            }
            if (!better.isEmpty() || all.matches("(?s).* above that of [^\n]*a significant difference.*")) {
                assertThat(lines.get(0)).as(all).contains("has the best mean");
            }
        }
        assertThat(met).hasSize(7);
    }

    private static Set<String> names(List<String> lines, String words, Set<String> met) {
        Set<String> names = new TreeSet<>();
        lines.stream().filter(line -> line.contains(words)).forEach(line -> {
            met.add(words);
            NAME.matcher(line.replaceFirst(": bin/quorum.*", ""))
                    .results()
                    .map(MatchResult::group)
                    .forEach(names::add);
        });
        return names;
    }

    private static List<ComparedRun> randomRuns(Random random) {
        double[] ofSeeds = random.doubles(1 + random.nextInt(6)).toArray();
        double trouble = random.nextBoolean() ? 0 : 0.25;
        List<ComparedRun> runs = new ArrayList<>();
        for (int group = 1 + random.nextInt(3); group >= 0; group--) {
            double level = random.nextInt(4) * 0.05;
            double noise = List.of(0.0, 0.002, 0.03, 0.3).get(random.nextInt(4));
            for (int seed = 0; seed < ofSeeds.length; seed++) {
                String status = random.nextDouble() < trouble
                        ? List.of("diverged", "failed", "stopped").get(random.nextInt(3))
                        : "done";
                runs.add(run("c" + group, seed, status, 2 + level + ofSeeds[seed] + noise * random.nextGaussian()));
            }
        }
        return runs;
    }

    @Test
    void theSameWarningOfManyRunsAppearsOnceWithTheRangeOfItsNumbers() {
        Map<String, List<String>> byRun = new TreeMap<>(Map.of(
                "a", List.of("Unstable: 2.4 after 1,200 steps", "Column 1 is empty", "Column 2 is empty"),
                "b", List.of("Unstable: 9.6 after 300 steps", "Column 1 is empty")));

        assertThat(WarningsFile.merged(byRun))
                .containsExactly(
                        "a and 1 more: Unstable: 2.4 to 9.6 after 300 to 1,200 steps",
                        "a and 1 more: Column 1 is empty",
                        "a: Column 2 is empty");
    }
}
