package org.quorumsgd.report.nights;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.report.BatchRun;
import org.quorumsgd.report.ConfigurationText;
import org.quorumsgd.report.Directory;
import org.quorumsgd.run.Manifest;

/** What a night's runs are made of, beside last night's: keys, commit, versions, data, processor and native settings. */
final class ChangedSettings {
    private static final String MANIFEST = "manifest.json";
    private static final String NONE = "none";

    private ChangedSettings() {}

    /** One line each; what differs in every group stands once, the rest behind its group. */
    static List<String> between(Night last, Night tonight) throws IOException {
        Map<String, Map<String, String>> before = ofGroups(last);
        Map<String, Map<String, String>> now = ofGroups(tonight);
        List<String> groups = now.keySet().stream().filter(before::containsKey).toList();
        Map<String, List<String>> groupsByText = new TreeMap<>();
        for (String group : groups) {
            for (String text : differing(before.getOrDefault(group, Map.of()), now.getOrDefault(group, Map.of()))) {
                groupsByText.computeIfAbsent(text, each -> new ArrayList<>()).add(group);
            }
        }
        List<String> differences = new ArrayList<>();
        groupsByText.forEach((text, its) -> {
            if (its.size() == groups.size()) {
                differences.add(text);
            } else {
                its.forEach(group -> differences.add(group + ": " + text));
            }
        });
        return differences;
    }

    /** Those of tonight's runs that have the configuration of last night's run of the same name. */
    static List<BatchRun> configuredAlike(Night last, Night tonight, List<BatchRun> runs) throws IOException {
        Map<String, Directory> before = begun(last);
        Map<String, Directory> now = begun(tonight);
        List<BatchRun> alike = new ArrayList<>();
        for (BatchRun run : runs) {
            Directory one = before.get(run.run());
            Directory other = now.get(run.run());
            if (one != null && other != null && keys(manifest(one)).equals(keys(manifest(other)))) {
                alike.add(run);
            }
        }
        return alike;
    }

    /** Of each group's first run that has a manifest. */
    private static Map<String, Map<String, String>> ofGroups(Night night) throws IOException {
        Map<String, Directory> directories = begun(night);
        Map<String, Map<String, String>> settings = new LinkedHashMap<>();
        for (BatchRun each : night.runs()) {
            Directory run = directories.get(each.run());
            if (run != null && !settings.containsKey(each.group())) {
                settings.put(each.group(), of(manifest(run)));
            }
        }
        return settings;
    }

    private static Map<String, Directory> begun(Night night) throws IOException {
        Map<String, Directory> directories = new HashMap<>();
        for (Directory run : night.directory().subdirectories()) {
            if (run.has(MANIFEST)) {
                directories.put(run.name(), run);
            }
        }
        return directories;
    }

    private static Manifest manifest(Directory run) throws IOException {
        try (InputStream in = run.open(MANIFEST)) {
            return Manifest.fromJson(run + "/" + MANIFEST, in.readAllBytes());
        }
    }

    /** A key that the manifest lacks has its default. */
    private static Map<String, String> keys(Manifest manifest) {
        Map<String, String> keys =
                new TreeMap<>(ConfigurationText.flat(Configuration.defaults().asMap()));
        keys.putAll(ConfigurationText.flat(manifest.configuration()));

        return keys;
    }

    private static Map<String, String> of(Manifest manifest) {
        Map<String, String> settings = keys(manifest);
        settings.remove("seed");
        settings.put("commit", shortened(Objects.requireNonNullElse(manifest.commit(), "unknown")));
        manifest.versions().forEach((component, version) -> settings.put("version of " + component, version));
        manifest.dataSha256().forEach((file, sha256) -> settings.put("SHA-256 of " + file, shortened(sha256)));
        manifest.computing()
                .forEach((name, value) ->
                        settings.put(name.equals("processor") ? name : "native setting " + name, value));
        settings.remove("native setting " + Manifest.KERNELS); // it follows from the others
        return settings;
    }

    private static String shortened(String hash) {
        return hash.substring(0, Math.min(12, hash.length()));
    }

    private static List<String> differing(Map<String, String> before, Map<String, String> now) {
        TreeSet<String> keys = new TreeSet<>(before.keySet());
        keys.addAll(now.keySet());
        return keys.stream()
                .filter(key -> !Objects.equals(before.get(key), now.get(key)))
                .map(key -> key + ": " + before.getOrDefault(key, NONE) + " -> " + now.getOrDefault(key, NONE))
                .toList();
    }
}
