package io.streamwright;

import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Type.PASSWORD;

import io.streamwright.Setting.Values;
import io.streamwright.state.HostInfo;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/** Defines the interactive query settings. */
final class QuerySettings {
    private static final String LEVELS =
            Arrays.stream(IsolationLevel.values()).map(IsolationLevel::name).collect(Collectors.joining(", "));

    private static final int MIN_SECRET_CHARS = 16;
    private static final int MAX_PORT = 65_535;

    static final List<Setting> SETTINGS = List.of(
            new Setting(
                    StreamsConfig.APPLICATION_SERVER_CONFIG,
                    Values.text(
                            new Rule("host:port", value -> problemOfEndpoint((String) value)),
                            "Leave it out if this instance serves no remote queries."),
                    LOW,
                    "The endpoint advertised to other instances for queries. The library does not listen on " + "it."),
            new Setting(
                    StreamsConfig.DEFAULT_INTERACTIVE_QUERY_ISOLATION_LEVEL_CONFIG,
                    Values.defaultsTo(
                            StreamsConfig.DEFAULT_INTERACTIVE_QUERY_ISOLATION_LEVEL_DEFAULT,
                            new Rule(LEVELS, value -> isLevel((String) value) ? null : "is not an allowed value")),
                    LOW,
                    "With READ_UNCOMMITTED, a task's own code sees its uncommitted writes, and other queries wait for the commit of earlier writes to the rows that they read."),
            new Setting(
                    StreamsConfig.QUERY_SECRET_CONFIG,
                    Values.optional(
                            PASSWORD,
                            new Rule(
                                    "at least " + MIN_SECRET_CHARS + " characters",
                                    value -> ((Password) value).value().length() < MIN_SECRET_CHARS
                                            ? "is too short"
                                            : null),
                            "Use a long random text."),
                    LOW,
                    "The secret with which instances sign routed queries. If unset, "
                            + "none are sent or served. Needs inspect.listen."),
            new Setting(
                    StreamsConfig.QUERY_ADVERTISED_ADDRESS_CONFIG,
                    Values.text(
                            new Rule("host:port", value -> problemOfHttpAddress((String) value)),
                            "For example, 10.0.0.7:8080."),
                    LOW,
                    "Where other instances reach inspect.listen. If empty, that address; a wildcard becomes "
                            + "the host of application.server, or else the machine's address."));

    private QuerySettings() {}

    private static @Nullable String problemOfEndpoint(String value) {
        try {
            HostInfo.buildFromEndpoint(value);
            return null;
        } catch (ConfigException e) {
            return "is not a host and a port";
        }
    }

    private static @Nullable String problemOfHttpAddress(String value) {
        if (value.isEmpty()) {
            return null;
        }
        try {
            URI url = new URI("http://" + value).parseServerAuthority();
            boolean hasPort = url.getPort() > 0 && url.getPort() <= MAX_PORT;
            return hasPort && value.equals(url.getHost() + ":" + url.getPort()) ? null : "is not a host and a port";
        } catch (URISyntaxException e) {
            return "is not a host and a port: " + e.getReason();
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
