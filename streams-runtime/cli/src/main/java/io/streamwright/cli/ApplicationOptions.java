package io.streamwright.cli;

import io.streamwright.StreamsConfig;
import io.streamwright.cli.launch.UsageException;
import io.streamwright.savepoint.SavepointException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.GroupMaxSizeReachedException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidPartitionsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that select an application in a log. */
final class ApplicationOptions {
    static final String ACCEPT_REPLAYED = "Accept that replayed dead letters count twice, as original and as copy.";

    static final String ACCEPT = "Accept what a refusal says, by the name that it gives; repeatable.";
    static final String INTERMEDIATE =
            "Topics that the application reads and only it writes; their records are skipped.";

    @Mixin
    LogOptions log = new LogOptions();

    @Option(names = "--application-id", paramLabel = "ID", description = "The application.")
    Optional<String> id = Optional.empty();

    /** Returns the settings of the file, with the address and the application id. */
    Properties settings(Optional<String> defaultId) {
        Properties settings = log.settings();
        id.ifPresent(given -> settings.put(StreamsConfig.APPLICATION_ID_CONFIG, given));
        settings.computeIfAbsent(
                StreamsConfig.APPLICATION_ID_CONFIG,
                _ -> defaultId.orElseThrow(
                        () -> new UsageException("specify --application-id, or a --config-file with application.id")));
        settings.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, log.address());
        removeClasses(settings);
        return settings;
    }

    /** Returns the settings of another user of the same log. */
    Properties settingsIn(Path file, String defaultId) {
        var other = new ApplicationOptions();
        other.log.configFile = Optional.of(file);
        other.log.address = log.address;
        return other.settings(Optional.of(defaultId));
    }

    /** Removes handlers and serdes, which are classes of the application that this process lacks. */
    static void removeClasses(Properties settings) {
        StreamsConfig.configDef().configKeys().forEach((name, key) -> {
            if (key.type == ConfigDef.Type.CLASS && !name.equals(StreamsConfig.DEFAULT_CLIENT_SUPPLIER_CONFIG)) {
                settings.remove(name);
            }
        });
    }

    /** Runs a command, and reports what it refuses as an error of its arguments. */
    static void explaining(Runnable command) {
        try {
            command.run();
        } catch (ConfigException
                | GroupMaxSizeReachedException
                | InvalidConfigurationException
                | UnknownTopicOrPartitionException
                | InvalidPartitionsException
                | SavepointException
                | IllegalArgumentException invalid) {
            throw new UsageException(String.valueOf(invalid.getMessage()));
        }
    }
}
