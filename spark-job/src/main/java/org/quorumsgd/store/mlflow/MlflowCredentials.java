package org.quorumsgd.store.mlflow;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.quorumsgd.config.Secrets;

/** Chooses a request's credentials in the order of MLflow's client: those in its address, a name with a password, and then the token. */
final class MlflowCredentials {
    private static final String NAME = "MLFLOW_TRACKING_USERNAME";
    private static final String PASSWORD = "MLFLOW_TRACKING_PASSWORD";
    private static final String TOKEN = "MLFLOW_TRACKING_TOKEN";

    private MlflowCredentials() {}

    /** Returns the header {@code Authorization}. */
    static Optional<String> of(MlflowVariables variables, MlflowAddress address) throws IOException {
        MlflowVariables file = inFile(variables);
        Optional<String> name = variables.text(NAME).or(() -> file.text(NAME));
        Optional<String> password = variables.text(PASSWORD).or(() -> file.text(PASSWORD));
        Optional<String> pair = address.login().or(() -> name.flatMap(who -> password.map(word -> who + ":" + word)));
        if (pair.isPresent()) {
            return Optional.of(
                    "Basic " + Base64.getEncoder().encodeToString(pair.get().getBytes(UTF_8)));
        }
        Optional<String> token = variables.text(TOKEN).map(String::strip);
        if (token.isPresent() && !token.get().matches("\\p{Print}+")) { // Java's own error would quote it.
            throw MlflowVariables.invalid(TOKEN, Secrets.MASK, "printable ASCII characters");
        }
        return token.map(text -> "Bearer " + text);
    }

    /** Reads the section {@code mlflow} of {@code ~/.mlflow/credentials}, an INI file in which {@code %%} stands for {@code %}. */
    private static MlflowVariables inFile(MlflowVariables variables) throws IOException {
        Path file = Path.of(variables.text("HOME").orElse(System.getProperty("user.home")), ".mlflow", "credentials");
        Map<String, String> values = new HashMap<>();
        if (Files.isReadable(file)) {
            String section = "";
            for (String line : Files.readAllLines(file)) {
                String[] entry = line.strip().split("\\s*[=:]\\s*", 2);
                if (entry[0].startsWith("[")) {
                    section = entry[0];
                } else if (section.startsWith("[mlflow]") && entry.length == 2) {
                    values.put(entry[0].toUpperCase(Locale.ROOT), entry[1].replace("%%", "%"));
                }
            }
        }
        return new MlflowVariables(values);
    }
}
