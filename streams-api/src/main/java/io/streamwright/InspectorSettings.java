package io.streamwright;

import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Type.PASSWORD;

import io.streamwright.Setting.Values;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/** Defines the inspector's settings. */
final class InspectorSettings {

    private static final Pattern ADDRESS = Pattern.compile("(?:[\\w.-]+|\\[[\\w:.%]+]):(\\d{1,5})");
    private static final Pattern TOKEN = Pattern.compile("\\p{Graph}+");
    private static final int MAX_PORT = 65_535;

    static final List<Setting> SETTINGS = List.of(
            new Setting(
                    StreamsConfig.INSPECT_LISTEN_CONFIG,
                    Values.text(
                            new Rule(
                                    "host:port; port 0 takes any free port", value -> problemOfAddress((String) value)),
                            "For example, 127.0.0.1:8080 serves this machine only."),
                    LOW,
                    "The address of the inspector's page, metrics and health checks. If empty, it is off. "
                            + "Needs the artifact streams-inspector."),
            Setting.flag(
                    StreamsConfig.INSPECT_SHOW_DATA_CONFIG,
                    false,
                    LOW,
                    "Whether the inspector shows the records of topics and the entries of stores."),
            new Setting(
                    StreamsConfig.INSPECT_TOKEN_CONFIG,
                    Values.optional(
                            PASSWORD,
                            new Rule(
                                    "ASCII letters, digits and punctuation",
                                    value -> TOKEN.matcher(((Password) value).value())
                                                    .matches()
                                            ? null
                                            : "is empty or has other characters"),
                            "Use a long random text."),
                    LOW,
                    "The secret that requests to the inspector must carry, except health checks. "
                            + "Pages and metrics need it on an address other than loopback, and with query.secret."),
            new Setting(
                    StreamsConfig.INSPECT_ALLOWED_HOSTS_CONFIG,
                    Values.defaultsTo(List.of(), Rule.any("host names")),
                    LOW,
                    "The names under which the inspector may be addressed, besides localhost, the host of "
                            + "inspect.listen and, on an address other than loopback, IP addresses."));

    private InspectorSettings() {}

    private static @Nullable String problemOfAddress(String value) {
        if (value.isEmpty()) {
            return null;
        }
        Matcher address = ADDRESS.matcher(value);
        if (!address.matches()) {
            return "is not a host and a port";
        }
        return Integer.parseInt(address.group(1)) > MAX_PORT ? "has a port above " + MAX_PORT : null;
    }
}
