package org.quorumsgd.platform.driver;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Names the native kernels of a process. oneDNN, OpenBLAS and libtorch choose theirs by the processor's maker and instruction set and by
 * a few environment variables, and other kernels round differently. Processes with the same name are taken to round alike.
 */
public final class Kernels {
    private static final Pattern CHOOSES = Pattern.compile(
            "OPENBLAS_CORETYPE|(ONEDNN|DNNL)_MAX_CPU_ISA|ATEN_CPU_CAPABILITY|MKL_(CBWR|ENABLE_INSTRUCTIONS)");
    private static final String THREADS = "OMP_NUM_THREADS";
    private static final String HERE = of(Computing.here());

    private Kernels() {}

    /** Returns the name for this process, such as {@code Intel avx512f}. */
    public static String here() {
        return HERE;
    }

    /** Returns the name for settings as {@link Computing} records them; it is empty if they name no processor. */
    public static String of(Map<String, String> computing) {
        String processor = computing.getOrDefault("processor", "");
        String instructions = processor.substring(processor.lastIndexOf(' ') + 1);
        String maker = Stream.of("Intel", "AMD")
                .filter(name -> processor.toLowerCase(Locale.ROOT).contains(name.toLowerCase(Locale.ROOT)))
                .findFirst()
                .orElse("");
        List<String> parts = new ArrayList<>();
        parts.add(Computing.INSTRUCTIONS.contains(instructions) ? (maker + " " + instructions).strip() : processor);
        new TreeMap<>(computing).forEach((name, value) -> {
            boolean threads = name.equals(THREADS) && !value.equals("1");
            if (!value.isEmpty() && (threads || CHOOSES.matcher(name).matches())) {
                parts.add(name + "=" + value);
            }
        });
        return String.join(" ", parts);
    }
}
