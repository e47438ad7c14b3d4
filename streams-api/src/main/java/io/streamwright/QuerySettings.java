package io.streamwright;

import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import io.streamwright.Setting.Presence;
import io.streamwright.state.HostInfo;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/** Defines the interactive query settings. */
final class QuerySettings {
    private static final String LEVELS =
            Arrays.stream(IsolationLevel.values()).map(IsolationLevel::name).collect(Collectors.joining(", "));

    static final List<Setting> SETTINGS = List.of(
            new Setting(
                    StreamsConfig.APPLICATION_SERVER_CONFIG,
                    STRING,
                    new Presence(false, "", "Leave it out if this instance serves no remote queries."),
                    LOW,
                    new Rule("host:port", value -> problemOfEndpoint((String) value)),
                    "The endpoint advertised to other instances for queries. The library does not listen on " + "it."),
            new Setting(
                    StreamsConfig.DEFAULT_INTERACTIVE_QUERY_ISOLATION_LEVEL_CONFIG,
                    STRING,
                    Presence.defaultsTo(StreamsConfig.DEFAULT_INTERACTIVE_QUERY_ISOLATION_LEVEL_DEFAULT),
                    LOW,
                    new Rule(LEVELS, value -> isLevel((String) value) ? null : "is not an allowed value"),
                    "Queries see only committed data at either level."));

    private QuerySettings() {}

    private static @Nullable String problemOfEndpoint(String value) {
        try {
            HostInfo.buildFromEndpoint(value);
            return null;
        } catch (ConfigException e) {
            return "is not a host and a port";
        }
    }

    private static boolean isLevel(String word) {
        return Arrays.stream(IsolationLevel.values())
                .anyMatch(level -> level.name().equalsIgnoreCase(word));
    }

    /** Parses the name of an isolation level, ignoring case. */
    static IsolationLevel isolationLevel(String word) {
        return IsolationLevel.valueOf(word.toUpperCase(Locale.ROOT));
    }
}
