package org.quorumsgd.platform.driver;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** What else the bits of a run depend on, where this process computes: the processor, and variables that native libraries read. */
public final class Computing {
    private static final Pattern READ_BY_LIBRARIES =
            Pattern.compile("(OPENBLAS|DNNL|ONEDNN|ATEN|MKL|OMP|KMP|GOTO|CUBLAS|CUDNN|NVIDIA_TF32)_.*");
    /** Instructions for which libraries have kernels of their own, the newest last. */
    static final List<String> INSTRUCTIONS = List.of(
            "sse4_1", "avx", "avx2", "avx_vnni", "avx512f", "avx512_vnni", "avx512_bf16", "avx512_fp16", "amx_tile");

    private Computing() {}

    /** By name, in the order of the names. */
    public static Map<String, String> here() {
        Map<String, String> settings = new TreeMap<>();
        System.getenv().forEach((name, value) -> {
            if (READ_BY_LIBRARIES.matcher(name).matches()) {
                settings.put(name, value);
            }
        });
        try {
            settings.put("processor", processor(Files.readAllLines(Path.of("/proc/cpuinfo"))));
        } catch (IOException e) { // no Linux
            settings.put("processor", System.getProperty("os.arch", "unknown"));
        }
        return settings;
    }

    /** Of several places; where they differ a setting has all its values. */
    public static Map<String, String> together(List<Map<String, String>> places) {
        Map<String, TreeSet<String>> values = new TreeMap<>();
        TreeSet<String> names = new TreeSet<>();
        places.forEach(place -> names.addAll(place.keySet()));
        for (String name : names) {
            places.forEach(place ->
                    values.computeIfAbsent(name, each -> new TreeSet<>()).add(place.getOrDefault(name, "none")));
        }
        Map<String, String> settings = new TreeMap<>();
        values.forEach((name, each) -> settings.put(name, String.join("; ", each)));
        return settings;
    }

    /** @param cpuinfo as Linux has it, one block of "name : value" a core */
    static String processor(List<String> cpuinfo) {
        Map<String, String> first = new HashMap<>();
        for (String line : cpuinfo) {
            String[] pair = line.split("\\s*:\\s*", 2);
            if (pair.length == 2) {
                first.putIfAbsent(pair[0], pair[1]);
            }
        }
        List<String> parts = new ArrayList<>(List.of(first.getOrDefault("model name", "unknown")));
        if (first.containsKey("model")) {
            parts.add("family " + first.get("cpu family") + " model " + first.get("model"));
        }
        List<String> flags = List.of(first.getOrDefault("flags", "").split(" ", -1));
        INSTRUCTIONS.stream()
                .filter(flags::contains)
                .reduce((older, newer) -> newer)
                .ifPresent(parts::add);
        return String.join(", ", parts);
    }
}
