package io.streamwright;

import static org.apache.kafka.common.config.ConfigDef.Importance.HIGH;
import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Importance.MEDIUM;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import io.streamwright.Setting.Values;
import io.streamwright.topology.SinkDefinition;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.config.ConfigException;

/** Defines the broker connection and task assignment settings. */
final class ClusterSettings {
    private ClusterSettings() {}

    private static final Rule TAGS =
            new Rule("up to " + StreamsConfig.MAX_RACK_AWARE_ASSIGNMENT_TAG_LIST_SIZE + " tag keys", value -> {
                int keys = ((List<?>) value).size();
                return keys > StreamsConfig.MAX_RACK_AWARE_ASSIGNMENT_TAG_LIST_SIZE ? "has " + keys + " keys" : null;
            });

    static final List<Setting> CONNECTIONS = List.of(
            new Setting(
                    StreamsConfig.SECURITY_PROTOCOL_CONFIG,
                    Values.defaultsTo(
                            CommonClientConfigs.DEFAULT_SECURITY_PROTOCOL,
                            Rule.oneOfAnyCase("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL")),
                    MEDIUM,
                    "The protocol of broker connections."),
            Setting.ms(
                    StreamsConfig.CONNECTIONS_MAX_IDLE_MS_CONFIG,
                    540_000,
                    0,
                    LOW,
                    "The idle time after which a connection is closed."),
            Setting.ms(
                    StreamsConfig.METADATA_MAX_AGE_CONFIG,
                    300_000,
                    0,
                    LOW,
                    "The longest time between metadata refreshes, which detect new partitions and topics."),
            new Setting(
                    CommonClientConfigs.METADATA_RECOVERY_STRATEGY_CONFIG,
                    Values.oneOfAnyCase("rebootstrap", "none"),
                    LOW,
                    "Whether clients return to the bootstrap servers when no known broker is reachable."),
            Setting.ms(
                    CommonClientConfigs.METADATA_RECOVERY_REBOOTSTRAP_TRIGGER_MS_CONFIG,
                    300_000,
                    0,
                    LOW,
                    "How long clients go without metadata before they return to the bootstrap servers."
                            + " The default of admin clients is their request timeout plus 10 s, and up to that they return only then."),
            Setting.flag(
                    CommonClientConfigs.METADATA_CLUSTER_CHECK_ENABLE_CONFIG,
                    true,
                    LOW,
                    "Whether brokers check that a connection has reached the intended cluster."),
            Setting.ms(
                    StreamsConfig.RECONNECT_BACKOFF_MS_CONFIG,
                    50,
                    0,
                    LOW,
                    "The initial backoff before reconnecting to a broker."),
            Setting.ms(
                    StreamsConfig.RECONNECT_BACKOFF_MAX_MS_CONFIG,
                    1000,
                    0,
                    LOW,
                    "The maximum backoff before reconnecting to a broker."),
            new Setting(
                    StreamsConfig.RECEIVE_BUFFER_CONFIG,
                    Values.number(32_768, -1, "bytes"),
                    LOW,
                    "The socket receive buffer size. -1 leaves it to the operating system, as consumers do "
                            + "unless this is set."),
            new Setting(
                    StreamsConfig.SEND_BUFFER_CONFIG,
                    Values.number(131_072, -1, "bytes"),
                    LOW,
                    "The socket send buffer size. -1 leaves it to the operating system, as producers do "
                            + "unless this is set."),
            Setting.flag(
                    StreamsConfig.ENABLE_METRICS_PUSH_CONFIG,
                    true,
                    LOW,
                    "Whether clients push their metrics to brokers that request them."),
            Setting.flag(StreamsConfig.TOPOLOGY_DESCRIPTION_PUSH_ENABLED_CONFIG, true, MEDIUM, "Has no effect."),
            Setting.ms(
                    StreamsConfig.REPARTITION_PURGE_INTERVAL_MS_CONFIG,
                    30_000,
                    0,
                    LOW,
                    "How often consumed records are deleted from repartition topics, and expired windows from changelogs."),
            Setting.ms(
                    StreamsConfig.SINK_RETENTION_MS_CONFIG,
                    SinkDefinition.DEFAULT_RETENTION_MS,
                    0,
                    LOW,
                    "How long a sink's topic keeps written records, to write them again if the database loses its last commits."));

    static final List<Setting> ASSIGNMENT = List.of(
            new Setting(
                    StreamsConfig.GROUP_PROTOCOL_CONFIG,
                    Values.defaultsTo(
                            StreamsConfig.DEFAULT_GROUP_PROTOCOL,
                            Rule.oneOfAnyCase(GroupProtocol.CLASSIC.name, GroupProtocol.STREAMS.name)),
                    MEDIUM,
                    "Has no effect: the classic protocol is always used."),
            new Setting(
                    StreamsConfig.TASK_ASSIGNOR_CLASS_CONFIG,
                    Values.optional(
                            STRING, Rule.any("the name of a class"), "Leave it out for the default of the assignor."),
                    MEDIUM,
                    "The task assignor. If unset, HighAvailabilityTaskAssignor is used."),
            new Setting(
                    StreamsConfig.NUM_STANDBY_REPLICAS_CONFIG,
                    Values.number(0, 0, ""),
                    HIGH,
                    "The number of standby replicas of each stateful task."),
            new Setting(
                    StreamsConfig.MAX_WARMUP_REPLICAS_CONFIG,
                    Values.number(2, 1, ""),
                    MEDIUM,
                    "The maximum number of warm-up replicas across all instances."),
            new Setting(
                    StreamsConfig.ACCEPTABLE_RECOVERY_LAG_CONFIG,
                    Values.number(10_000L, 0, "records"),
                    MEDIUM,
                    "The maximum lag at which a replica may take over the active task."),
            Setting.ms(
                    StreamsConfig.PROBING_REBALANCE_INTERVAL_MS_CONFIG,
                    600_000,
                    60_000,
                    LOW,
                    "The longest time between rebalances while warm-up replicas catch up."),
            new Setting(
                    StreamsConfig.RACK_AWARE_ASSIGNMENT_TAGS_CONFIG,
                    Values.defaultsTo(List.of(), TAGS),
                    LOW,
                    "The client tags across whose values standbys are spread. Each must be set on every "
                            + "instance."),
            new Setting(
                    StreamsConfig.RACK_AWARE_ASSIGNMENT_STRATEGY_CONFIG,
                    Values.oneOf(
                            StreamsConfig.RACK_AWARE_ASSIGNMENT_STRATEGY_NONE,
                            StreamsConfig.RACK_AWARE_ASSIGNMENT_STRATEGY_MIN_TRAFFIC,
                            StreamsConfig.RACK_AWARE_ASSIGNMENT_STRATEGY_BALANCE_SUBTOPOLOGY),
                    LOW,
                    "With min_traffic, tasks are placed to minimize cross-rack reads. With "
                            + "balance_subtopology, each sub-topology is also spread evenly."),
            new Setting(
                    StreamsConfig.RACK_AWARE_ASSIGNMENT_TRAFFIC_COST_CONFIG,
                    Values.optional(INT, Rule.any("a whole number"), "Leave it out for the default of the assignor."),
                    LOW,
                    "The cost of reading a partition across racks. If unset, 10, or 1 for the sticky " + "assignor."),
            new Setting(
                    StreamsConfig.RACK_AWARE_ASSIGNMENT_NON_OVERLAP_COST_CONFIG,
                    Values.optional(INT, Rule.any("a whole number"), "Leave it out for the default of the assignor."),
                    LOW,
                    "The cost of moving a task to save traffic. If unset, 1, or 10 for the sticky assignor."));

    /**
     * Checks the number and length of the {@code client.tag.*} settings, and that every required tag is set (KIP-708).
     *
     * @param assignmentKeys the required tag keys, from {@code rack.aware.assignment.tags}
     */
    static void checkTags(Map<String, Object> tags, List<String> assignmentKeys) {
        if (tags.size() > StreamsConfig.MAX_RACK_AWARE_ASSIGNMENT_TAG_LIST_SIZE) {
            throw new ConfigException("there are " + tags.size() + " client.tag.* settings, but at most "
                    + StreamsConfig.MAX_RACK_AWARE_ASSIGNMENT_TAG_LIST_SIZE + " are allowed");
        }
        for (String key : assignmentKeys) {
            if (!tags.containsKey(key)) {
                throw new ConfigException(
                        StreamsConfig.RACK_AWARE_ASSIGNMENT_TAGS_CONFIG,
                        assignmentKeys,
                        StreamsConfig.clientTagPrefix(key) + " is not set");
            }
        }
        int maxKey = StreamsConfig.MAX_RACK_AWARE_ASSIGNMENT_TAG_KEY_LENGTH;
        int maxValue = StreamsConfig.MAX_RACK_AWARE_ASSIGNMENT_TAG_VALUE_LENGTH;
        tags.forEach((key, value) -> {
            if (key.length() > maxKey || String.valueOf(value).length() > maxValue) {
                throw new ConfigException(
                        StreamsConfig.clientTagPrefix(key),
                        value,
                        "a tag's key is limited to " + maxKey + " characters, and its value to " + maxValue);
            }
        });
    }
}
