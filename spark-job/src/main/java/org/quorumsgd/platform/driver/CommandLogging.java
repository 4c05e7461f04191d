package org.quorumsgd.platform.driver;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.config.Configuration;
import org.apache.logging.log4j.core.config.ConfigurationSource;
import org.apache.logging.log4j.core.config.DefaultConfiguration;
import org.apache.logging.log4j.core.config.properties.PropertiesConfigurationFactory;
import org.apache.spark.SparkConf;
import org.apache.spark.api.plugin.DriverPlugin;
import org.apache.spark.api.plugin.ExecutorPlugin;
import org.apache.spark.api.plugin.PluginContext;
import org.apache.spark.api.plugin.SparkPlugin;
import org.jspecify.annotations.Nullable;

/**
 * Replaces Spark's default logging, which prints dozens of lines per round, with {@code conf/log4j2.properties} in the processes of a
 * command. A process whose logging the user has configured keeps it. Programs that use Quorum as a library never get here.
 */
public final class CommandLogging implements SparkPlugin {
    /** The variable that sets the level of the root logger. */
    public static final String LEVEL = "QUORUM_LOG_LEVEL";

    private static final String PLUGINS = "spark.plugins";

    /** What Spark's {@code Logging} loads if Log4j has found no configuration, on 3.5 and 4. */
    private static final String SPARK_DEFAULTS = "org/apache/spark/log4j2-defaults.properties";

    /** Configures the driver, and adds this plugin for the executors. Call it before a Spark context starts. */
    public static void install() {
        if (LogManager.getContext(false) instanceof LoggerContext context) {
            install(context, System.getProperties(), System.getenv());
        }
    }

    /** @param settings Spark's, as spark-submit passes them */
    static void install(LoggerContext context, Properties settings, Map<String, String> environment) {
        if (settings.containsKey("spark.log.level")
                || Boolean.parseBoolean(settings.getProperty("spark.log.structuredLogging.enabled"))) {
            return;
        }
        replaceDefaults(context);
        String given = settings.getProperty(PLUGINS, "");
        settings.setProperty(PLUGINS, (given.isBlank() ? "" : given + ",") + CommandLogging.class.getName());
        String level = environment.get(LEVEL);
        if (level != null) {
            settings.putIfAbsent("spark.executorEnv." + LEVEL, level);
        }
    }

    private static void replaceDefaults(LoggerContext context) {
        Configuration current = context.getConfiguration();
        if (current instanceof DefaultConfiguration
                || String.valueOf(current.getConfigurationSource().getLocation())
                        .endsWith(SPARK_DEFAULTS)) {
            // spark-submit leaves Spark's logging uninitialized, and Spark 4 would load its defaults again at its first
            // message.
            new SparkConf(false).initializeLogIfNecessary(false, true);
            try (InputStream in =
                    Objects.requireNonNull(CommandLogging.class.getResourceAsStream("log4j2.properties"))) {
                context.reconfigure(
                        new PropertiesConfigurationFactory().getConfiguration(context, new ConfigurationSource(in)));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Override
    public @Nullable DriverPlugin driverPlugin() {
        return null;
    }

    @Override
    public ExecutorPlugin executorPlugin() {
        return new ExecutorPlugin() {
            @Override
            public void init(PluginContext plugin, Map<String, String> nothing) {
                if (LogManager.getContext(false) instanceof LoggerContext context) {
                    replaceDefaults(context);
                }
            }
        };
    }
}
