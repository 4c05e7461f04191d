package org.quorumsgd.backend.python;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.spark.sql.types.StructField;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.backend.saved.MlflowModel;
import org.quorumsgd.backend.saved.ModelWriter;

/** The files that make the run of a PyTorch model an MLflow model. They include the whole Python package, so a server needs no Quorum. */
final class ServedModule {
    private static final String PACKAGE = "quorumsgd";

    private static final String LOADER = """
            \"""MLflow's loader of this run. It uses the package quorumsgd, or its copy in this directory.\"""

            import os
            import sys

            sys.path.append(os.path.join(os.path.dirname(__file__), "quorumsgd.zip"))

            from quorumsgd.torch.serving import Model as _load_pyfunc
            """;

    private ServedModule() {}

    static void addTo(Map<String, ModelWriter> files, PythonModel model) {
        files.put(
                "quorum_torch_serving.py",
                (out, parameters, statistics) -> out.write(LOADER.getBytes(StandardCharsets.UTF_8)));
        files.put("quorumsgd.zip", (out, parameters, statistics) -> writeCode(out));
        List<String> requirements = new ArrayList<>(List.of("numpy", "pandas>=2", "pyarrow>=14"));
        requirements.add(
                "torch==" + model.versions().getOrDefault("pytorch", "").replaceFirst("\\+.*", ""));
        if (model.code().reference().endsWith(".pkl")) {
            requirements.add("pyspark=="
                    + org.apache.spark.package$.MODULE$.SPARK_VERSION_SHORT().replaceFirst("\\d+$", "*"));
        }
        requirements.addAll(Objects.requireNonNullElse(model.layout().requirements(), List.of()));
        files.putAll(MlflowModel.ofPython(
                model.versions().getOrDefault("python", ""),
                requirements,
                inputs(model),
                Stream.of(model.predictions().fields())
                        .map(ServedModule::output)
                        .toList()));
    }

    /** MLflow drops the columns that the signature lacks, so those which {@code predict} may read with {@code get} are optional. */
    private static List<MlflowModel.Field> inputs(PythonModel model) {
        List<String> required = model.layout().inputs();
        return model.columns().stream()
                .map(name -> new MlflowModel.Field(name, "any", required.isEmpty() || required.contains(name)))
                .toList();
    }

    private static MlflowModel.Field output(StructField field) {
        String type = field.dataType().typeName();
        return new MlflowModel.Field(
                field.name(), type.matches("boolean|integer|long|float|double|string|binary") ? type : "any", true);
    }

    private static void writeCode(OutputStream out) throws IOException {
        Path code = Path.of(Interpreter.ownCode());
        ZipOutputStream zip = new ZipOutputStream(out);
        try (FileSystem jar = Files.isDirectory(code) ? null : FileSystems.newFileSystem(code);
                Stream<Path> modules = Files.walk(directory(code, jar))) {
            for (Path module : modules.filter(each -> each.toString().endsWith(".py"))
                    .sorted()
                    .toList()) {
                String name = directory(code, jar).relativize(module).toString();
                // The package's own start would add its jar, which is not here, to the server's Spark sessions.
                add(zip, PACKAGE + "/" + name, name.equals("__init__.py") ? new byte[0] : Files.readAllBytes(module));
            }
        }
        zip.finish();
    }

    private static Path directory(Path code, @Nullable FileSystem jar) {
        return jar == null ? code.resolve(PACKAGE) : jar.getPath(PACKAGE);
    }

    private static void add(ZipOutputStream zip, String name, byte[] content) throws IOException {
        ZipEntry entry = new ZipEntry(name);
        entry.setTimeLocal(java.time.LocalDateTime.of(2000, 1, 1, 0, 0)); // so that equal runs have equal files
        zip.putNextEntry(entry);
        zip.write(content);
    }
}
