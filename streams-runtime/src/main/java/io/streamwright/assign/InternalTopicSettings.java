package io.streamwright.assign;

import com.google.common.math.LongMath;
import io.streamwright.StreamsConfig;
import io.streamwright.state.StoreBuilder;
import io.streamwright.state.spec.SpecifiedStoreBuilder;
import io.streamwright.state.spec.VersionedStoreSpec;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.config.TopicConfig;

/**
 * The settings with which internal topics are created.
 *
 * <p>In rising precedence: defaults, the application's {@code topic.} settings, what the topic needs to keep its data, and the
 * settings of a single store.
 *
 * @param common the application's {@code topic.} settings, without the prefix
 */
public record InternalTopicSettings(Map<String, String> common) {
    /**
     * The default {@code segment.bytes} of repartition topics. It is small because brokers free the space of purged
     * records only by whole segments.
     */
    private static final int REPARTITION_SEGMENT_BYTES = 50 * 1024 * 1024;

    /**
     * The margin added to a versioned store's history retention to get its changelog's {@code min.compaction.lag.ms}.
     * It allows for the difference between stream time and the brokers' clocks.
     */
    private static final long EXTRA_COMPACTION_LAG_MS = Duration.ofDays(1).toMillis();

    private static final String UNLIMITED = "-1";

    public InternalTopicSettings {
        common = Map.copyOf(common);
    }

    public static InternalTopicSettings of(StreamsConfig config) {
        return new InternalTopicSettings(config.topicSettings());
    }

    /** Returns the settings of a topic that keeps the latest value of every key. */
    public Map<String, String> compacted() {
        return withCleanupPolicy(TopicConfig.CLEANUP_POLICY_COMPACT);
    }

    /** Returns the settings of a changelog whose records the application deletes, by stream time. */
    public Map<String, String> windowed() {
        Map<String, String> settings = withCleanupPolicy("compact,delete");
        settings.put(TopicConfig.RETENTION_MS_CONFIG, UNLIMITED);
        settings.replace(TopicConfig.RETENTION_BYTES_CONFIG, UNLIMITED);
        return settings;
    }

    public Map<String, String> repartition() {
        Map<String, String> settings = withCleanupPolicy(TopicConfig.CLEANUP_POLICY_DELETE);
        settings.putIfAbsent(TopicConfig.RETENTION_MS_CONFIG, UNLIMITED);
        settings.putIfAbsent(TopicConfig.SEGMENT_BYTES_CONFIG, Integer.toString(REPARTITION_SEGMENT_BYTES));
        return settings;
    }

    Map<String, String> changelog(StoreBuilder<?> store) {
        Map<String, String> settings = compacted();
        if (store instanceof SpecifiedStoreBuilder<?> specified) {
            if (specified.spec().retentionMs().isPresent()) {
                settings = windowed();
            }
            if (specified.spec() instanceof VersionedStoreSpec<?, ?> versioned) {
                long lagMs = LongMath.saturatedAdd(versioned.supplier().historyRetentionMs(), EXTRA_COMPACTION_LAG_MS);
                settings.put(TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG, Long.toString(lagMs));
                // Brokers reject a maximum below the minimum.
                settings.remove(TopicConfig.MAX_COMPACTION_LAG_MS_CONFIG);
            }
        }
        settings.putAll(store.logConfig());
        return settings;
    }

    private Map<String, String> withCleanupPolicy(String policy) {
        Map<String, String> settings = new HashMap<>(common);
        settings.put(TopicConfig.CLEANUP_POLICY_CONFIG, policy);
        settings.put(TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG, "CreateTime");
        return settings;
    }
}
