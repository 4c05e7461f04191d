package org.quorumsgd.report;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The runs of a comparison that had the same data.
 *
 * @param name tells it from the other data sets; empty if it is the only one
 * @param isOutdated whether later runs have found other content in the same source
 */
record DataSet(String name, List<ComparedRun> runs, boolean isOutdated) {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss 'UTC'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    /** One content of a source. */
    private static final class Version {
        private final RunData data;
        private final Instant since;

        /** What its runs have recorded, of which each matches every other. */
        private final Set<RunData> all = new HashSet<>();

        Version(RunResult first) {
            data = first.data();
            since = first.start();
            all.add(data);
        }

        boolean hasSourceOf(Version other) {
            return data.source().equals(other.data.source())
                    && data.definition().equals(other.data.definition());
        }
    }

    /** Divides runs by their data, and keeps their order. Of the versions of one source, the newest comes first. */
    static List<DataSet> of(List<ComparedRun> runs) {
        List<Version> newestFirst = new ArrayList<>();
        Map<String, Version> byRun = new HashMap<>();
        List<ComparedRun> begun =
                runs.stream().filter(run -> run.result() != null).toList();
        for (ComparedRun run : begun.stream()
                .sorted(Comparator.comparing(each -> each.begun().start()))
                .toList()) {
            byRun.put(run.id(), versionOf(run.begun(), newestFirst));
        }
        if (newestFirst.size() <= 1) {
            return List.of(new DataSet("", runs, false));
        }
        List<Version> versions = begun.stream()
                .map(run -> Objects.requireNonNull(byRun.get(run.id())))
                .distinct()
                .flatMap(first -> newestFirst.stream().filter(first::hasSourceOf))
                .distinct()
                .toList();
        Map<String, Version> byGroup = new HashMap<>();
        for (Version version : newestFirst) {
            begun.stream()
                    .filter(run -> version.equals(byRun.get(run.id())))
                    .forEach(run -> byGroup.putIfAbsent(run.group(), version));
        }
        // A run that has not begun is listed with the others of its configuration.
        runs.forEach(run -> byRun.putIfAbsent(run.id(), byGroup.getOrDefault(run.group(), newestFirst.get(0))));
        return versions.stream()
                .map(version -> new DataSet(
                        name(version, versions),
                        runs.stream()
                                .filter(run -> version.equals(byRun.get(run.id())))
                                .toList(),
                        newestFirst.stream()
                                .takeWhile(other -> !other.equals(version))
                                .anyMatch(version::hasSourceOf)))
                .toList();
    }

    /** Returns whether checksums connect all of its runs, so that their data are known to be the same. */
    boolean isConfirmed() {
        List<RunData> rest = runs.stream()
                .filter(ComparedRun::isDone)
                .map(run -> run.begun().data())
                .distinct()
                .collect(Collectors.toCollection(ArrayList::new));
        List<RunData> connected = new ArrayList<>(rest.subList(0, Math.min(1, rest.size())));
        for (int at = 0; at < connected.size(); at++) {
            List<RunData> next =
                    rest.stream().filter(connected.get(at)::hasChecksumOf).toList();
            rest.removeAll(new HashSet<>(next));
            connected.addAll(next);
        }
        return rest.stream().allMatch(data -> data.checksums().isEmpty());
    }

    private static Version versionOf(RunResult run, List<Version> newestFirst) {
        for (Version version : newestFirst) {
            if (version.all.stream().allMatch(run.data()::matches)) {
                version.all.add(run.data());
                return version;
            }
        }
        Version version = new Version(run);
        newestFirst.add(0, version);
        return version;
    }

    private static String name(Version version, List<Version> all) {
        Stream<String> settings =
                GroupNames.differing(
                                all.stream().map(each -> each.data.definition()).toList())
                        .stream()
                        .filter(version.data.definition()::containsKey)
                        .map(key -> key + "=" + version.data.definition().get(key));
        boolean hasChanged = all.stream().filter(version::hasSourceOf).count() > 1;
        return Stream.concat(Stream.of(version.data.source()), settings).collect(Collectors.joining(", "))
                + (hasChanged ? " as of " + TIME.format(version.since) : "");
    }
}
