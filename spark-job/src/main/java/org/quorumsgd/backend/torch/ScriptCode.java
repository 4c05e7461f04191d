package org.quorumsgd.backend.torch;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.bytedeco.javacpp.BytePointer;
import org.bytedeco.javacpp.PointerScope;
import org.bytedeco.pytorch.BlockArrayRef;
import org.bytedeco.pytorch.Function;
import org.bytedeco.pytorch.FunctionVector;
import org.bytedeco.pytorch.GraphFunction;
import org.bytedeco.pytorch.JitModule;
import org.bytedeco.pytorch.JitNode;
import org.bytedeco.pytorch.PyTorchStreamReader;
import org.bytedeco.pytorch.StringVector;
import org.quorumsgd.config.InvalidInputException;

/**
 * A TorchScript is a program. Of libtorch's operators two reach files: {@code aten::save} writes one, {@code aten::from_file} maps
 * one and may make it. A script that has either is refused before any of its code runs.
 */
final class ScriptCode {
    private static final Set<String> REACH_FILES = Set.of("aten::save", "aten::from_file");

    /** Code that runs while the file is read, before there is a graph to look at. */
    private static final Pattern RUNS_WHEN_READ = Pattern.compile("\\b__setstate__\\b");
    /** Whatever way an operator is called, its name stands there. */
    private static final Pattern NAMES = Pattern.compile("\\b(?:save|from_file)\\b");

    private ScriptCode() {}

    /**
     * Looks at the code as text, with libtorch's own reader: what another one finds in the archive may be something else.
     *
     * @param archive a file that {@code torch.jit.save} has written
     */
    static void checkWhatRunsWhenRead(Path archive, String source) {
        boolean runs = false;
        boolean reachesFiles = false;
        try (PointerScope passing = new PointerScope()) {
            PyTorchStreamReader reader = new PyTorchStreamReader(archive.toString());
            StringVector records = reader.getAllRecords();
            for (long i = 0; i < records.size(); i++) {
                String record = records.get(i).getString();
                if (record.endsWith(".py")) {
                    String code = text(reader, record);
                    runs |= RUNS_WHEN_READ.matcher(code).find();
                    reachesFiles |= NAMES.matcher(code).find();
                }
            }
        }
        if (runs && reachesFiles) {
            throw refused(source, "__setstate__ beside save or from_file");
        }
    }

    private static String text(PyTorchStreamReader reader, String record) {
        long size = reader.getRecordSize(record);
        BytePointer bytes = new BytePointer(size);
        reader.getRecord(record, bytes, size);
        byte[] text = new byte[Math.toIntExact(size)];
        bytes.get(text);
        return new String(text, StandardCharsets.UTF_8);
    }

    /** @param module read, but not run */
    static void check(JitModule module, String source) {
        Set<String> found = new TreeSet<>();
        FunctionVector functions = module._ivalue().compilation_unit().get_functions();
        for (long i = 0; i < functions.size(); i++) {
            Function function = functions.get(i);
            if (function.isGraphFunction()) {
                GraphFunction code = new GraphFunction(function);
                collect(code.graph().nodes().front(), code.graph().return_node(), found);
            }
        }
        found.retainAll(REACH_FILES);
        if (!found.isEmpty()) {
            throw refused(source, String.join(" and ", found));
        }
    }

    private static void collect(JitNode first, JitNode end, Set<String> kinds) {
        for (JitNode node = first; !node.equals(end); node = node.next()) {
            kinds.add(node.kind().toQualString().getString());
            BlockArrayRef blocks = node.blocks();
            for (long b = 0; b < blocks.size(); b++) {
                collect(blocks.get(b).nodes().front(), blocks.get(b).return_node(), kinds);
            }
        }
    }

    private static InvalidInputException refused(String source, String what) {
        return InvalidInputException.of(
                "Invalid network " + source + ": " + what + " (expected none: a network must not access files)");
    }
}
