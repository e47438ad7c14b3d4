package io.streamwright.change.input;

import com.google.common.base.Suppliers;
import com.google.common.primitives.Longs;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.loop.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;

/** Asks the log about some existing partitions. Each question takes one request for all of them. Confined to one thread. */
final class InputLookups {
    private static final long DEFAULT_DELETE_RETENTION_MS = Duration.ofDays(1).toMillis();

    private final EngineLog log;
    private final Clock clock;
    private final Map<TopicPartition, Long> startOffsets;
    private final Map<TopicPartition, Long> stableOffsets;
    private final Supplier<Map<TopicPartition, Long>> compactedOffsets;
    private final Supplier<Map<TopicPartition, Long>> tombstoneHorizons;
    private final Map<String, Optional<Map<String, String>>> settings = new HashMap<>();
    private final Map<TopicPartition, Long> searched;

    /**
     * Looks up the bounds at once, and the rest on demand.
     *
     * @param searched what {@link #needsSearch} remembers
     */
    InputLookups(EngineLog log, Clock clock, Set<TopicPartition> partitions, Map<TopicPartition, Long> searched) {
        this.searched = searched;
        LogAdmin topics = log.topics();
        this.log = log;
        this.clock = clock;
        this.startOffsets = topics.startOffsets(partitions);
        this.stableOffsets = topics.stableOffsets(partitions);
        this.compactedOffsets = Suppliers.memoize(() -> topics.compactedOffsets(partitions));
        this.tombstoneHorizons = Suppliers.memoize(() -> topics.tombstoneHorizons(partitions));
    }

    EngineLog log() {
        return log;
    }

    long nowMs() {
        return clock.nowMs();
    }

    long startOffset(TopicPartition partition) {
        return Objects.requireNonNull(startOffsets.get(partition));
    }

    long stableOffset(TopicPartition partition) {
        return Objects.requireNonNull(stableOffsets.get(partition));
    }

    Optional<Long> compactedOffset(TopicPartition partition) {
        return Optional.ofNullable(compactedOffsets.get().get(partition));
    }

    Optional<Long> tombstoneHorizon(TopicPartition partition) {
        return Optional.ofNullable(tombstoneHorizons.get().get(partition));
    }

    /** Returns false if an earlier offset was searched, since a topic that is not compacted loses no further record. */
    boolean needsSearch(TopicPartition partition, long offset) {
        if (mayBeCompacted(partition.topic())) {
            searched.remove(partition);
            return true;
        }
        boolean isNew = offset < searched.getOrDefault(partition, Long.MAX_VALUE);
        searched.merge(partition, offset, Math::min);
        return isNew;
    }

    /** Returns nothing if the settings are hidden. */
    Optional<Map<String, String>> settings(String topic) {
        return settings.computeIfAbsent(topic, log.topics()::effectiveConfig);
    }

    boolean mayBeCompacted(String topic) {
        return settings(topic)
                .map(known -> known.getOrDefault(TopicConfig.CLEANUP_POLICY_CONFIG, "")
                        .contains(TopicConfig.CLEANUP_POLICY_COMPACT))
                .orElse(true);
    }

    Optional<Long> setting(String topic, String name) {
        return settings(topic).map(known -> known.get(name)).map(Longs::tryParse);
    }

    /** Returns the lag from which a reader is further behind than a compacted topic allows for, or did before its setting was raised. */
    long overdueMs(String topic) {
        return Math.min(
                DEFAULT_DELETE_RETENTION_MS,
                setting(topic, TopicConfig.DELETE_RETENTION_MS_CONFIG).orElse(Long.MAX_VALUE));
    }
}
