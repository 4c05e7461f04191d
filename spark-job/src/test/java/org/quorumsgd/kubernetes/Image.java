package org.quorumsgd.kubernetes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorumsgd.cli.JobProcess;

/**
 * The image of conf/k8s/Dockerfile, on a stand-in for Spark's. The operating system and Java are this machine's.
 *
 * @param files what lies at a path of the image, by that path
 * @param environment what its processes find set
 */
record Image(Map<String, Path> files, Map<String, String> environment) {
    private static final Pattern COPY = Pattern.compile("(?m)^COPY (\\S+) (\\S+)$");
    private static final Pattern VARIABLE = Pattern.compile("(?m)^(?:ENV|   ) (\\w+)=(\\S+)");

    /** Reads the Dockerfile in place of building it. */
    static Image ofDockerfile(Path directory) throws IOException {
        Image image = ofMachine();
        image.files.putAll(spark(directory));
        String dockerfile = Files.readString(JobProcess.REPOSITORY.resolve("conf/k8s/Dockerfile"));
        for (Matcher copy = COPY.matcher(dockerfile); copy.find(); ) {
            if (copy.group(1).equals("lib")) {
                image.files.put(copy.group(2) + "/quorum.jar", JobProcess.JAR);
            } else {
                image.files.put(
                        copy.group(2),
                        JobProcess.REPOSITORY.resolve(copy.group(1)).toRealPath());
            }
        }
        VARIABLE.matcher(dockerfile)
                .results()
                .forEach(variable -> image.environment.put(variable.group(1), variable.group(2)));
        return image;
    }

    /** Returns the image that docker.sh has pushed into a directory. */
    static Image pushedTo(Path registry) throws IOException {
        Image image = ofMachine();
        image.files.put(
                "/opt", Path.of(Files.readString(registry.resolve("root")).strip(), "opt"));
        ControlPlane.parse(Files.readString(registry.resolve("image.json")))
                .at("/OCIv1/config/Env")
                .forEach(variable -> {
                    String[] parts = variable.asText().split("=", 2);
                    image.environment.put(parts[0], parts[1]);
                });
        return image;
    }

    /** Returns the files that stand in for Spark's image, by their paths in it. */
    static Map<String, Path> spark(Path directory) throws IOException {
        Path home = JobProcess.sparkHome(directory);
        Path scripts = Files.createTempDirectory(directory, "image");
        return Map.of(
                "/opt/spark/bin", home.resolve("bin"),
                "/opt/spark/jars", home.resolve("jars").toRealPath(),
                "/opt/entrypoint.sh", executable(scripts.resolve("entrypoint.sh"), "entrypoint.sh"),
                "/opt/decom.sh", executable(scripts.resolve("decom.sh"), "decom.sh"));
    }

    private static Image ofMachine() {
        String java = System.getProperty("java.home");
        Map<String, String> environment = new HashMap<>(JobProcess.choiceOfKernels());
        environment.putAll(
                Map.of("JAVA_HOME", java, "SPARK_HOME", "/opt/spark", "PATH", "/usr/local/bin:/usr/bin:/bin"));
        return new Image(new TreeMap<>(Map.of(java, Path.of(java))), environment);
    }

    /** Writes a script of the tests' resources to a file. */
    static Path executable(Path file, String resource) throws IOException {
        try (var in = Objects.requireNonNull(Image.class.getResourceAsStream(resource))) {
            Files.copy(in, file);
        }
        if (!file.toFile().setExecutable(true)) {
            throw new IOException("not made executable: " + file);
        }
        return file;
    }
}
