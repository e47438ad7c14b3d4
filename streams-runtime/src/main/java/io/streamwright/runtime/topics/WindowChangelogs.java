package io.streamwright.runtime.topics;

import com.google.common.math.LongMath;
import com.google.common.primitives.Longs;
import io.streamwright.StreamsConfig;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.Refusals;
import io.streamwright.state.spec.SpecifiedStoreBuilder;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.StoreNode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides at the start which changelogs of window and session stores the application purges itself.
 *
 * <p>Windows expire in stream time, so the log's clock must not delete their records. New changelogs therefore have
 * {@code retention.ms=-1}, and {@link RecordPurge} deletes from them. Existing ones, such as those of Kafka Streams, are
 * changed likewise. Both happen only where a deletion has worked, and the policy allows it.
 * There, a changelog is left to the log's clock only if its user wants that: by a setting of the store, or
 * by a {@code retention.ms} above what the purge would keep.
 *
 * @param extraRetentionMs for how much stream time the records of expired windows are kept
 */
public record WindowChangelogs(LogAdmin topics, long extraRetentionMs) {
    private static final Logger LOG = LoggerFactory.getLogger(WindowChangelogs.class);
    private static final String RETENTION = TopicConfig.RETENTION_MS_CONFIG;
    private static final String POLICY = TopicConfig.CLEANUP_POLICY_CONFIG;
    private static final long UNLIMITED = Long.MAX_VALUE;

    /** Returns the {@code retention.ms} that Kafka Streams gives those changelogs that should have none. */
    public Map<String, Long> finiteRetentionsMs(Blueprint topology, String applicationId) {
        Map<String, Long> finite = new HashMap<>();
        for (StoreNode store : topology.stores().values()) {
            if (store.builder() instanceof SpecifiedStoreBuilder<?> builder
                    && !builder.logConfig().containsKey(RETENTION)) {
                builder.spec()
                        .retentionMs()
                        .ifPresent(retentionMs -> store.changelog()
                                .ifPresent(topic -> finite.put(
                                        topic.resolve(applicationId),
                                        LongMath.saturatedAdd(retentionMs, extraRetentionMs))));
            }
        }
        return finite;
    }

    /** Adapts the existing changelogs of a topology, and returns those to purge. May be repeated after an error. */
    public Set<String> prepare(Blueprint topology, String applicationId) {
        Set<String> purged = new HashSet<>();
        for (StoreNode store : topology.stores().values()) {
            if (store.builder() instanceof SpecifiedStoreBuilder<?> builder
                    && builder.spec().retentionMs().isPresent()
                    && store.sourceAsChangelog().isEmpty()) {
                store.changelog()
                        .flatMap(topic -> topics.describe(topic.resolve(applicationId)))
                        .filter(topic -> prepare(
                                applicationId,
                                topic,
                                builder.spec().retentionMs().getAsLong(),
                                builder.logConfig()))
                        .ifPresent(topic -> purged.add(topic.name()));
            }
        }
        return purged;
    }

    /** Returns whether the topic is to be purged. Its settings are empty if they may not be read. */
    private boolean prepare(String applicationId, TopicSpec topic, long storeRetentionMs, Map<String, String> ofStore) {
        String name = topic.name();
        if (!allowsDeletion(ofStore) || !allowsDeletion(topic.config()) || isUnconfirmed(name)) {
            return false;
        }
        long keptMs = retentionMs(topic);
        if (ofStore.containsKey(RETENTION)) {
            if (keptMs < storeRetentionMs) {
                warnOfLoss(name, keptMs, "Raise it to at least the store's retention of " + storeRetentionMs + " ms");
            }
            return false;
        }
        boolean mayDelete = Refusals.denied(topics, name, AclOperation.DELETE).isEmpty();
        if (keptMs == UNLIMITED) {
            if (!mayDelete && !topic.config().isEmpty()) {
                LOG.warn("topic {} grows without limit until this application has the ACL DELETE on it", name);
            }
            return mayDelete || !topic.config().isEmpty();
        }
        if (keptMs > LongMath.saturatedAdd(storeRetentionMs, extraRetentionMs)) {
            warnOfLoss(
                    name,
                    keptMs,
                    "To keep them for as long in stream time, raise "
                            + StreamsConfig.WINDOW_STORE_CHANGE_LOG_ADDITIONAL_RETENTION_MS_CONFIG + " to that value");
            return false;
        }
        if (!mayDelete) {
            warnOfLoss(name, keptMs, "Grant DELETE and ALTER_CONFIGS on the topic, and restart");
            return false;
        }
        Optional<String> refusal = StreamTimeRetention.refusalOfDeletion(topics, name);
        refusal.ifPresentOrElse(
                cause -> warnOfLoss(name, keptMs, "It stays, because records cannot be deleted: " + cause),
                () -> removeRetention(applicationId, topic, keptMs));
        return refusal.isEmpty();
    }

    private static boolean allowsDeletion(Map<String, String> config) {
        return config.getOrDefault(POLICY, TopicConfig.CLEANUP_POLICY_DELETE)
                .contains(TopicConfig.CLEANUP_POLICY_DELETE);
    }

    private boolean isUnconfirmed(String topic) {
        return !topics.unconfirmedConfig(topic).isEmpty();
    }

    private long retentionMs(TopicSpec topic) {
        if (topic.config().isEmpty()) {
            return UNLIMITED;
        }
        long keptMs = Optional.ofNullable(topic.config().get(RETENTION))
                .map(value -> Longs.tryParse(value.strip()))
                .orElseGet(() -> topics.wallClockRetentionMs(topic.name()).orElse(UNLIMITED));
        return keptMs < 0 ? UNLIMITED : keptMs;
    }

    private void removeRetention(String applicationId, TopicSpec changelog, long keptMs) {
        String topic = changelog.name();
        if (!Refusals.denied(topics, topic, AclOperation.ALTER_CONFIGS).isEmpty()) {
            warnOfLoss(topic, keptMs, "Set it to -1, or grant ALTER_CONFIGS on the topic");
            return;
        }
        try {
            checkPolicy(applicationId, changelog);
            topics.alterConfig(topic, Map.of(RETENTION, "-1"), Set.of());
            Optional<String> refusal = StreamTimeRetention.refusalOfDeletion(topics, topic);
            if (refusal.isPresent()) { // some services delete only from topics with a finite retention
                topics.alterConfig(topic, Map.of(RETENTION, Long.toString(keptMs)), Set.of());
                warnOfLoss(
                        topic, keptMs, "It stays, because records could not be deleted without it: " + refusal.get());
                return;
            }
            LOG.info("topic {} has retention.ms=-1 was={}: its records now expire in stream time", topic, keptMs);
        } catch (ApiException | UnsupportedOperationException refused) {
            Refusals.throwIfOutage(refused);
            warnOfLoss(topic, keptMs, "Set it to -1, which this application could not: " + refused.getMessage());
        }
    }

    /** A cluster may enforce its policy only on new topics, and mean it for all. */
    private void checkPolicy(String applicationId, TopicSpec changelog) {
        Map<String, String> unlimited = new HashMap<>(changelog.config());
        unlimited.put(RETENTION, "-1");
        try {
            topics.checkCreation(
                    new TopicSpec(StreamTimeRetention.scratchName(applicationId), changelog.partitions(), unlimited));
        } catch (AuthorizationException unknown) {
            LOG.debug("the policy for topic {} is unknown", changelog.name(), unknown);
        }
    }

    private static void warnOfLoss(String topic, long keptMs, String remedy) {
        LOG.warn(
                "topic {} has retention.ms={}, so it loses records of open windows if input pauses or lags. {}",
                topic,
                keptMs,
                remedy);
    }
}
