package io.streamwright.log.embedded.topic;

import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Range.between;

import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.log.TopicSpec;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Validates the settings of the embedded log's topics. Settings that only brokers act on are accepted, so that an
 * application runs unchanged on Kafka and on the embedded log.
 */
public final class TopicSettings {
    private static final Logger LOG = LoggerFactory.getLogger(TopicSettings.class);
    private static final long DAY_MS = 86_400_000;
    private static final Pattern INTERNAL_TOPIC =
            Pattern.compile(".+-(changelog|repartition|(?i:subscription-).+-topic)");
    private static final ConfigDef DEFINITIONS = new ConfigDef();

    static {
        define("cleanup.policy", ConfigDef.Type.LIST, "delete", ConfigDef.ValidList.in("compact", "delete"));
        define("retention.ms retention.bytes", ConfigDef.Type.LONG, -1L, atLeast(-1));
        define("delete.retention.ms", ConfigDef.Type.LONG, DAY_MS, atLeast(0));
        define("min.compaction.lag.ms", ConfigDef.Type.LONG, 0L, atLeast(0));
        define("max.compaction.lag.ms", ConfigDef.Type.LONG, Long.MAX_VALUE, atLeast(1));
        define("min.cleanable.dirty.ratio", ConfigDef.Type.DOUBLE, 0.5, between(0, 1));
        define("segment.bytes", ConfigDef.Type.INT, 1 << 20, atLeast(1));
        define("segment.ms", ConfigDef.Type.LONG, 7 * DAY_MS, atLeast(1));

        // Cleanup does not depend on the rest, so their defaults are not used.
        define("max.message.bytes", ConfigDef.Type.INT, 1, atLeast(1));
        define(
                "min.insync.replicas flush.messages max.decompressed.message.bytes",
                ConfigDef.Type.LONG,
                1L,
                atLeast(1));
        define(
                "flush.ms segment.jitter.ms segment.index.bytes index.interval.bytes file.delete.delay.ms",
                ConfigDef.Type.LONG,
                0L,
                atLeast(0));
        define(
                "message.timestamp.before.max.ms message.timestamp.after.max.ms message.timestamp.difference.max.ms",
                ConfigDef.Type.LONG,
                0L,
                atLeast(0));
        define(
                "local.retention.ms local.retention.bytes remote.copy.lag.ms remote.copy.lag.bytes",
                ConfigDef.Type.LONG,
                0L,
                atLeast(-2));
        define("compression.gzip.level compression.lz4.level compression.zstd.level", ConfigDef.Type.INT, 0, null);
        define(
                "compression.type",
                ConfigDef.Type.STRING,
                "producer",
                ConfigDef.ValidString.in("producer", "uncompressed", "gzip", "snappy", "lz4", "zstd"));
        define(
                "message.timestamp.type",
                ConfigDef.Type.STRING,
                "CreateTime",
                ConfigDef.ValidString.in("CreateTime", "LogAppendTime"));
        define(
                "preallocate unclean.leader.election.enable message.downconversion.enable",
                ConfigDef.Type.BOOLEAN,
                false,
                null);
        define(
                "remote.storage.enable remote.log.copy.disable remote.log.delete.on.disable errors.deadletterqueue.group.enable",
                ConfigDef.Type.BOOLEAN,
                false,
                null);
        define(
                "leader.replication.throttled.replicas follower.replication.throttled.replicas message.format.version",
                ConfigDef.Type.STRING,
                "",
                null);
    }

    private TopicSettings() {}

    private static void define(
            String names, ConfigDef.Type type, Object defaultValue, ConfigDef.@Nullable Validator validator) {
        for (String name : Splitter.on(' ').split(names)) {
            DEFINITIONS.define(name, type, defaultValue, validator, ConfigDef.Importance.MEDIUM, "");
        }
    }

    /**
     * Checks the names of new settings. Internal topics only get a warning, since an application's settings may be meant
     * for a vendor's brokers.
     *
     * @throws InvalidConfigurationException if Kafka has no such setting
     */
    public static void checkNames(String topic, Set<String> names) {
        Set<String> unknown = new TreeSet<>(Sets.difference(names, DEFINITIONS.names()));
        if (unknown.isEmpty()) {
            return;
        }
        if (!INTERNAL_TOPIC.matcher(topic).matches()) {
            throw new InvalidConfigurationException("topic " + topic + " has the unknown settings " + unknown
                    + "; use Kafka's names, such as cleanup.policy, retention.ms and retention.bytes");
        }
        LOG.warn("topic {} has the unknown settings {}, which are ignored", topic, unknown);
    }

    /**
     * Returns the typed value of every known setting.
     *
     * @throws InvalidConfigurationException if one is invalid
     */
    public static Map<String, Object> parse(TopicSpec topic) {
        try {
            Map<String, Object> values = DEFINITIONS.parse(topic.config());
            if (number(values, "min.compaction.lag.ms").longValue()
                    > number(values, "max.compaction.lag.ms").longValue()) {
                throw new ConfigException("min.compaction.lag.ms must not exceed max.compaction.lag.ms");
            }
            if (Double.isNaN(number(values, "min.cleanable.dirty.ratio").doubleValue())) {
                throw new ConfigException("min.cleanable.dirty.ratio", Double.NaN, "Value must be between 0 and 1");
            }
            return values;
        } catch (ConfigException invalid) {
            throw new InvalidConfigurationException("topic " + topic.name() + ": " + invalid.getMessage(), invalid);
        }
    }

    static Number number(Map<String, Object> values, String name) {
        return (Number) Objects.requireNonNull(values.get(name), name);
    }

    /**
     * Returns those of the topic's {@code cleanup.policy}, {@code retention.ms} and {@code retention.bytes} settings
     * that differ from keeping all records. The values are not validated.
     */
    public static Map<String, String> deleting(TopicSpec topic) {
        Map<String, String> harmless =
                Map.of("cleanup.policy", "delete", "retention.ms", "-1", "retention.bytes", "-1");
        return new TreeMap<>(Maps.filterEntries(
                topic.config(),
                setting -> harmless.containsKey(setting.getKey())
                        && !setting.getValue().strip().equals(harmless.get(setting.getKey()))));
    }
}
