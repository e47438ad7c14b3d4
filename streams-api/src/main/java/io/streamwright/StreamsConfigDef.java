package io.streamwright;

import static org.apache.kafka.common.config.ConfigDef.Importance.HIGH;
import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Importance.MEDIUM;
import static org.apache.kafka.common.config.ConfigDef.Type.LIST;
import static org.apache.kafka.common.config.ConfigDef.Type.LONG;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import com.google.common.collect.ImmutableMap;
import io.streamwright.Setting.Values;
import io.streamwright.bytes.HeapShare;
import io.streamwright.kstream.TimeWindowedDeserializer;
import io.streamwright.processor.FailOnInvalidTimestamp;
import io.streamwright.processor.TimestampExtractor;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;

/** Defines all settings of {@link StreamsConfig}. */
final class StreamsConfigDef {
    private StreamsConfigDef() {}

    static final String WINDOWED_INNER_SERDE = "windowed.inner.class.serde";

    private static final int MAX_APPLICATION_ID_LENGTH = 200;

    private static final Rule APPLICATION_ID = new Rule(
            "1 to " + MAX_APPLICATION_ID_LENGTH + " of the characters a-z, A-Z, 0-9, '.', '_' and '-'", value -> {
                String id = (String) value;
                if (id.equals(".") || id.equals("..") || id.contains("/") || id.contains("\\")) {
                    return "cannot name a directory";
                }
                return id.length() > MAX_APPLICATION_ID_LENGTH ? "has " + id.length() + " characters" : null;
            });

    private static final Rule ADDRESS =
            new Rule(LogAddress.ALLOWED, value -> LogAddress.of((List<?>) value).problem());

    private static final Rule REPLICATION_FACTOR =
            new Rule("-1 for the log's own default, or a whole number from 1", value -> {
                int factor = (Integer) value;
                return factor == -1 || factor >= 1 ? null : "is not a valid replica count";
            });

    private static final List<Setting> GENERAL = List.of(
            new Setting(
                    StreamsConfig.APPLICATION_ID_CONFIG,
                    Values.required(STRING, APPLICATION_ID, "Name the application, for example word-count."),
                    HIGH,
                    "Identifies the application. It is the consumer group id and the prefix of internal "
                            + "topics and transactional ids."),
            new Setting(
                    StreamsConfig.BOOTSTRAP_SERVERS_CONFIG,
                    Values.required(LIST, ADDRESS, "For a local log, use embedded:./data."),
                    HIGH,
                    "The log: a local directory, process memory, or Kafka brokers. Broker addresses are "
                            + "checked when the application starts."),
            new Setting(
                    StreamsConfig.CLIENT_ID_CONFIG,
                    Values.text(Rule.any("any text"), "Leave it out to take the application's id."),
                    MEDIUM,
                    "The prefix of thread names and client ids. If empty, the application id is used."),
            new Setting(
                    StreamsConfig.NUM_STREAM_THREADS_CONFIG,
                    Values.number(1, 1, ""),
                    MEDIUM,
                    "The number of worker threads in this instance."),
            Setting.ms(
                    StreamsConfig.COMMIT_INTERVAL_MS_CONFIG,
                    100,
                    0,
                    LOW,
                    "The time from a transaction's first record to its commit. Up to 100, a worker that has "
                            + "caught up commits earlier."),
            classes(
                    StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG,
                    Serde.class,
                    "The key serde of operators that have none."),
            classes(
                    StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG,
                    Serde.class,
                    "The value serde of operators that have none."),
            listSerde(
                    CommonClientConfigs.DEFAULT_LIST_KEY_SERDE_TYPE_CLASS,
                    List.class,
                    "The list class, if the default key serde is a ListSerde."),
            listSerde(
                    CommonClientConfigs.DEFAULT_LIST_KEY_SERDE_INNER_CLASS,
                    Serde.class,
                    "The element serde, if the default key serde is a ListSerde."),
            listSerde(
                    CommonClientConfigs.DEFAULT_LIST_VALUE_SERDE_TYPE_CLASS,
                    List.class,
                    "The list class, if the default value serde is a ListSerde."),
            listSerde(
                    CommonClientConfigs.DEFAULT_LIST_VALUE_SERDE_INNER_CLASS,
                    Serde.class,
                    "The element serde, if the default value serde is a ListSerde."),
            new Setting(
                    WINDOWED_INNER_SERDE,
                    Values.optional(STRING, Rule.any("a class name"), "Only windowed serdes read it."),
                    LOW,
                    "Deprecated. The key serde inside a default windowed serde."),
            new Setting(
                    TimeWindowedDeserializer.WINDOW_SIZE_MS_CONFIG,
                    Values.optional(LONG, Rule.any("a whole number, in milliseconds"), "Only windowed serdes read it."),
                    LOW,
                    "The window size of a default time-windowed serde."),
            new Setting(
                    StreamsConfig.DEFAULT_TIMESTAMP_EXTRACTOR_CLASS_CONFIG,
                    Values.defaultsTo(FailOnInvalidTimestamp.class, Rule.classThatIs(TimestampExtractor.class)),
                    MEDIUM,
                    "The timestamp extractor of sources that have none."),
            Setting.ms(
                    StreamsConfig.MAX_TASK_IDLE_MS_CONFIG,
                    0,
                    -1,
                    MEDIUM,
                    "How long a task waits for an empty input partition, to process in timestamp order. 0 "
                            + "waits only for records already in the log; -1 never waits."),
            new Setting(
                    StreamsConfig.BUFFERED_RECORDS_PER_PARTITION_CONFIG,
                    Values.number(1000, 1, "records"),
                    LOW,
                    "Limits the records that are fetched ahead. An input partition is read while less than half as many wait; a poll can then add up to max.poll.records."),
            Setting.ms(StreamsConfig.POLL_MS_CONFIG, 100, 0, LOW, "How long an idle worker waits for input at a time."),
            Setting.ms(
                    StreamsConfig.TASK_TIMEOUT_MS_CONFIG,
                    300_000,
                    0,
                    MEDIUM,
                    "How long a task retries failed calls without committing. 0 disables retries."),
            new Setting(
                    StreamsConfig.PROCESSING_GUARANTEE_CONFIG,
                    Values.oneOf(StreamsConfig.EXACTLY_ONCE_V2, StreamsConfig.AT_LEAST_ONCE),
                    MEDIUM,
                    "Processing is exactly-once with either value; at_least_once logs a warning."),
            new Setting(
                    StreamsConfig.STRICT_CONFIG,
                    Values.optional(ConfigDef.Type.BOOLEAN, Rule.any("true, false"), "Leave it out for the default."),
                    MEDIUM,
                    "Whether checks that Kafka Streams lacks are errors rather than warnings. If unset, the system property of this name"
                            + " applies, and without it false in the replacement jars and true elsewhere."),
            new Setting(
                    StreamsConfig.TRANSACTION_SCOPE_CONFIG,
                    Values.oneOfAnyCase(StreamsConfig.TRANSACTION_SCOPE_INSTANCE, StreamsConfig.TRANSACTION_SCOPE_TASK),
                    MEDIUM,
                    "Whether the tasks of an instance share transactions, or each has a transactional id of its own."),
            Setting.flag(
                    StreamsConfig.REPARTITION_HAND_OVER_CONFIG,
                    false,
                    MEDIUM,
                    "Whether records bypass a repartition topic if their reader runs in the same instance."),
            new Setting(
                    StreamsConfig.FAILOVER_TIMEOUT_MS_CONFIG,
                    Values.optional(LONG, Rule.atLeast(0, "milliseconds"), "Leave it out for the default."),
                    MEDIUM,
                    "The silence after which other instances take this one's tasks, at least 1500; 0 waits for the session timeout."
                            + " If unset, 2000, or 0 with group.instance.id or session.timeout.ms."),
            new Setting(
                    StreamsConfig.REPLICATION_FACTOR_CONFIG,
                    Values.defaultsTo(-1, REPLICATION_FACTOR),
                    MEDIUM,
                    "The replication factor of internal topics."),
            new Setting(
                    StreamsConfig.DEFAULT_CLIENT_SUPPLIER_CONFIG,
                    Values.defaultsTo(DefaultKafkaClientSupplier.class, Rule.classThatIs(KafkaClientSupplier.class)),
                    LOW,
                    "Creates the Kafka clients."),
            Setting.ms(
                    StreamsConfig.RETRY_BACKOFF_MS_CONFIG,
                    100,
                    0,
                    LOW,
                    "How long to wait before a failed call is repeated."),
            new Setting(
                    StreamsConfig.REQUEST_TIMEOUT_MS_CONFIG,
                    Values.number(40_000, 0, "milliseconds"),
                    LOW,
                    "How long a task waits for a commit or abort. If set, it also replaces the Kafka clients' own request timeout."),
            Setting.ms(
                    StreamsConfig.LOG_SUMMARY_INTERVAL_MS_CONFIG,
                    120_000,
                    -1,
                    LOW,
                    "The interval at which the instance logs its counts, its lag and what its tasks wait for. -1 disables this."),
            new Setting(
                    AbstractConfig.CONFIG_PROVIDERS_CONFIG,
                    Values.defaultsTo(List.of(), Rule.any("names of configuration providers")),
                    LOW,
                    "Kafka config providers, which resolve variables such as passwords in other settings."));

    private static final List<Setting> EMBEDDED = List.of(
            new Setting(
                    StreamsConfig.EMBEDDED_FLUSH_CONFIG,
                    Values.oneOf(StreamsConfig.EMBEDDED_FLUSH_SYNC, StreamsConfig.EMBEDDED_FLUSH_OS),
                    MEDIUM,
                    "With sync, a commit survives a power loss. With os, it survives only a crash of the "
                            + "process."),
            Setting.flag(
                    StreamsConfig.EMBEDDED_AUTO_CREATE_TOPICS_CONFIG,
                    true,
                    LOW,
                    "Whether missing output topics are created."),
            new Setting(
                    StreamsConfig.EMBEDDED_DEFAULT_PARTITIONS_CONFIG,
                    Values.number(1, 1, "partitions"),
                    LOW,
                    "The partition count of automatically created topics."),
            new Setting(
                    "embedded.tail.cache.bytes",
                    Values.number(HeapShare.EMBEDDED_LOG_TAIL.bytes(), 0, "bytes"),
                    LOW,
                    "Memory for the newest records, which readers then get without disk access."),
            Setting.ms(
                    "embedded.transaction.max.timeout.ms",
                    900_000,
                    1,
                    LOW,
                    "The longest transaction timeout that a producer may request."));

    /** The settings by section title, in the order of the configuration reference. */
    static final ImmutableMap<String, List<Setting>> GROUPS = ImmutableMap.<String, List<Setting>>builder()
            .put("Application", GENERAL)
            .put("State stores", StoreSettings.SETTINGS)
            .put("Event time", EventTimeSettings.SETTINGS)
            .put("Topology", TopologySettings.SETTINGS)
            .put("Error handling", ErrorSettings.SETTINGS)
            .put("Queries", QuerySettings.SETTINGS)
            .put("Metrics", MetricSettings.SETTINGS)
            .put("Inspector", InspectorSettings.SETTINGS)
            .put("Embedded log", EMBEDDED)
            .put("Kafka", ClusterSettings.CONNECTIONS)
            .put("Task assignment", ClusterSettings.ASSIGNMENT)
            .build();

    private static final List<Setting> SETTINGS =
            GROUPS.values().stream().flatMap(List::stream).toList();

    /**
     * Defines one of the optional class settings that {@code Serdes.ListSerde} reads. Its value must implement {@code
     * type}.
     */
    private static Setting listSerde(String name, Class<?> type, String documentation) {
        return new Setting(
                name,
                Values.optionalClass(
                        type, "Leave it out if the default serdes are not " + Serdes.ListSerde.class.getName() + "."),
                MEDIUM,
                documentation);
    }

    private static Setting classes(String name, Class<?> type, String documentation) {
        return new Setting(
                name,
                Values.optionalClass(type, "Leave it out if every operator has its own serdes."),
                MEDIUM,
                documentation);
    }

    static ConfigDef definition() {
        return new SettingsDefinition(SETTINGS);
    }

    /** Returns the definition of some of the settings. */
    static ConfigDef definitionOf(Set<String> names) {
        return new SettingsDefinition(SETTINGS.stream()
                .filter(setting -> names.contains(setting.name()))
                .toList());
    }

    static Set<String> names() {
        return SETTINGS.stream().map(Setting::name).collect(Collectors.toUnmodifiableSet());
    }

    static String documentation(String name) {
        return SETTINGS.stream()
                .filter(setting -> setting.name().equals(name))
                .findFirst()
                .orElseThrow()
                .documentation();
    }
}
