package org.quorumsgd.config;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderClasspath;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigIncluderURL;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigSyntax;
import java.io.File;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * Includes files, relative to the including one, and nothing else. HOCON passes over a missing include in silence; here it
 * is an error.
 */
final class FileIncluder implements ConfigIncluder, ConfigIncluderFile, ConfigIncluderURL, ConfigIncluderClasspath {
    /** An include that cannot be read. */
    static final class MissingInclude extends ConfigException {
        private static final long serialVersionUID = 1L;

        private final String name;

        MissingInclude(String name) {
            super("Cannot include " + name);
            this.name = name;
        }

        /** The file as the include names it. */
        String name() {
            return name;
        }
    }

    private final Path including;
    private final Consumer<Path> included;

    /**
     * @param including the file whose includes these are; any name in their directory will do
     * @param included told of each file
     */
    FileIncluder(Path including, Consumer<Path> included) {
        this.including = including;
        this.included = included;
    }

    /** How a file of this name is to be parsed. */
    static ConfigParseOptions options(Path file, String origin, Consumer<Path> included) {
        String name = String.valueOf(file.getFileName());
        return ConfigParseOptions.defaults()
                .setOriginDescription(origin)
                .setSyntax(
                        name.endsWith(".json")
                                ? ConfigSyntax.JSON
                                : name.endsWith(".properties") ? ConfigSyntax.PROPERTIES : ConfigSyntax.CONF)
                .setIncluder(new FileIncluder(file, included));
    }

    @Override
    public ConfigIncluder withFallback(ConfigIncluder fallback) {
        return this;
    }

    @Override
    public ConfigObject include(ConfigIncludeContext context, String name) {
        return include(including.resolveSibling(name), name);
    }

    @Override
    public ConfigObject includeFile(ConfigIncludeContext context, File file) {
        return include(file.toPath(), file.toString());
    }

    /** A device or a pipe, which may never end, is no file. */
    private ConfigObject include(Path file, String name) {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw new MissingInclude(name);
        }
        included.accept(file);
        return new TypedText(SavedText.read(file), file.toString())
                .parse(options(file, file.toString(), included))
                .root();
    }

    @Override
    public ConfigObject includeURL(ConfigIncludeContext context, URL url) {
        throw new MissingInclude(url.toString());
    }

    @Override
    public ConfigObject includeResources(ConfigIncludeContext context, String resource) {
        throw new MissingInclude(resource);
    }
}
