package io.streamwright.store.changelog;

import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.OffsetQuery;
import io.streamwright.loop.Clock;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks up the offsets from which an assignor computes the lag of stores. The whole group waits meanwhile, so a changelog that does
 * not respond in time is left out.
 *
 * @param applicationId the group whose committed offsets apply to source topics
 */
public record ChangelogOffsets(LogAdmin topics, String applicationId, Clock clock) {
    private static final Logger LOG = LoggerFactory.getLogger(ChangelogOffsets.class);
    private static final long WAIT_MS = 3_000;

    /**
     * Returns the last stable offsets of changelogs.
     *
     * @param sources the changelogs that are source topics, which end at the committed offset
     * @throws KafkaException if a lookup fails
     */
    public Map<TopicPartition, Long> ends(Collection<TopicPartition> changelogs, Collection<TopicPartition> sources) {
        Map<TopicPartition, Long> ends = lookUp(changelogs, OffsetQuery.STABLE);
        if (!sources.isEmpty()) {
            Map<TopicPartition, OffsetAndMetadata> committed = topics.lastCommittedOffsets(applicationId);
            for (TopicPartition source : sources) {
                OffsetAndMetadata consumed = committed.get(source);
                ends.computeIfPresent(source, (_, end) -> Math.min(end, consumed == null ? 0L : consumed.offset()));
            }
        }
        return ends;
    }

    /**
     * Returns the start offsets of changelogs.
     *
     * @throws KafkaException if the lookup fails
     */
    public Map<TopicPartition, Long> starts(Collection<TopicPartition> changelogs) {
        return lookUp(changelogs, OffsetQuery.START);
    }

    private Map<TopicPartition, Long> lookUp(Collection<TopicPartition> changelogs, OffsetQuery query) {
        Map<TopicPartition, CompletableFuture<Long>> responses = topics.requestOffsets(changelogs, query);
        long untilMs = clock.monotonicMs() + WAIT_MS;
        Map<TopicPartition, Long> offsets = new HashMap<>();
        Map<TopicPartition, String> unknown = new HashMap<>();
        responses.forEach((changelog, response) -> {
            try {
                offsets.put(changelog, response.get(untilMs - clock.monotonicMs(), TimeUnit.MILLISECONDS));
            } catch (TimeoutException _) {
                unknown.put(changelog, "no response in " + WAIT_MS + " ms");
            } catch (ExecutionException failure) {
                unknown.put(changelog, String.valueOf(failure.getCause()));
            } catch (InterruptedException interrupt) {
                throw new InterruptException(interrupt);
            }
        });
        if (!unknown.isEmpty()) {
            LOG.warn("tasks are assigned without the offsets of some changelogs: {}", unknown);
        }
        return offsets;
    }
}
