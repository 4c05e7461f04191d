package org.quorumsgd.store.mlflow;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URI;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The address of a tracking server or of a folder of artifacts. It may contain a name and a password, which only {@link #login} gives out. */
final class MlflowAddress {
    private static final Pattern PARTS = Pattern.compile("([a-zA-Z-]+):(?://(?:([^/]*)@)?([^/]*))?(.*)");

    private static final Pattern HOST = Pattern.compile("([\\w.-]+|\\[[^\\]]+])(:\\d*)?");

    /** Python's URIs may have these as they are, and Java's may not. */
    private static final Pattern UNESCAPED = Pattern.compile("[^\\w.~!$&'()*+,;=:@/%-]|%(?!\\p{XDigit}{2})");

    private final String scheme;
    private final String login;
    private final String host;
    private final String path;

    private MlflowAddress(String scheme, String login, String host, String path) {
        this.scheme = scheme;
        this.login = login;
        this.host = host;
        this.path = path;
    }

    static MlflowAddress ofServer(String uri) throws IOException {
        return parse(uri.strip())
                .filter(MlflowAddress::isHttp)
                .orElseThrow(() -> MlflowVariables.invalid(
                        "MLFLOW_TRACKING_URI",
                        uri.replaceFirst("(?s)^([\\w+]+://)?.*@", "$1"),
                        "an http or https address"));
    }

    /**
     * Returns the folder of a run of this server, or nothing if it is not reached over HTTP. A {@code mlflow-artifacts} URI takes this server's
     * scheme and path, and its host unless it names one.
     */
    Optional<MlflowAddress> artifacts(String uri) {
        return parse(uri)
                .map(given -> {
                    if (!given.scheme.equals("mlflow-artifacts")) {
                        return given;
                    }
                    MlflowAddress store = given.host.isEmpty() ? this : given;
                    String folder = path + "/api/2.0/mlflow-artifacts/artifacts/" + given.path;
                    return new MlflowAddress(scheme, store.login, store.host, folder);
                })
                .filter(MlflowAddress::isHttp);
    }

    /** @param below an escaped path, perhaps with a query */
    URI resolve(String below) {
        return URI.create(scheme + "://" + host + (escaped(path) + "/").replaceAll("/+", "/") + below);
    }

    /** Returns {@code name:password}. */
    Optional<String> login() {
        return Optional.of(login)
                .filter(pair -> pair.contains(":"))
                .map(pair -> URLDecoder.decode(escaped(pair).replace("+", "%2B"), UTF_8));
    }

    private boolean isHttp() {
        return scheme.matches("(?i)https?") && HOST.matcher(host).matches();
    }

    private static Optional<MlflowAddress> parse(String uri) {
        return Optional.of(PARTS.matcher(uri))
                .filter(Matcher::matches)
                .map(parts -> new MlflowAddress(
                        parts.group(1),
                        Objects.requireNonNullElse(parts.group(2), ""),
                        Objects.requireNonNullElse(parts.group(3), ""),
                        parts.group(4)));
    }

    private static String escaped(String text) {
        return UNESCAPED
                .matcher(text)
                .replaceAll(found -> URLEncoder.encode(found.group(), UTF_8).replace("+", "%20"));
    }
}
