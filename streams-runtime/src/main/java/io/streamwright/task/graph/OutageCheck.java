package io.streamwright.task.graph;

import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.log.client.PartitionLookups;
import io.streamwright.log.client.TopicSamples;
import io.streamwright.loop.Clock;
import io.streamwright.topology.Suspicion;
import io.streamwright.transaction.LogCallFailedException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Tells a bad record from an outage whose exception has no category. A record is at fault only if it keeps failing while
 * the same code accepts a <em>control</em>, which is another record of its topic.
 *
 * <p>It looks for a control among the oldest and newest 20 of each partition, and the writes of these trials are rolled
 * back. An unclassified outage that affects only some records, and has no network error among its causes, thus looks
 * like bad records.
 *
 * <p>In three cases no other record is tried, so the handler alone decides on all but network errors:
 *
 * <ul>
 *   <li>in the processor of a custom store, which cannot roll back;
 *   <li>in the user's processor of a global store that has loaded, and in the serializers that it calls, since it may
 *       have external effects;
 *   <li>in a global store that started on an empty topic, until a record has been processed.
 * </ul>
 *
 * <p>Owner: the thread that owns the store.
 */
final class OutageCheck {
    private static final int MAX_NEIGHBOURS = 10;
    private static final long SAMPLE_INTERVAL_MS = 10_000;

    /** In an outage, each candidate may take as long as a connection timeout. */
    private static final long MAX_SEARCH_MS = 200;

    private final TopicSamples samples;
    private final Clock clock;

    /** The candidates of the last sample, the least recently tried one first. */
    private final Deque<Control> sampled = new ArrayDeque<>();

    private @Nullable CompletableFuture<ListMultimap<TopicPartition, LogRecord>> nextSample;
    private @Nullable CompletableFuture<?> lastSample;
    private long nextSampleMs = Long.MIN_VALUE;
    private @Nullable Control lastAccepted;

    OutageCheck(TopicSamples samples, Clock clock) {
        this.samples = samples;
        this.clock = clock;
    }

    void accepted(TopicPartition partition, LogRecord record) {
        if (record.value() != null) {
            lastAccepted = new Control(partition, record);
        }
    }

    boolean hasControl() {
        return lastAccepted != null;
    }

    /**
     * Returns whether a record of a batch has failed by its own fault; false if that is not known yet.
     *
     * @param accepts tries the code that failed, and leaves no effect
     */
    boolean isAtFault(FetchedRecords batch, LogRecord failed, BiPredicate<TopicPartition, LogRecord> accepts) {
        Predicate<Control> passes =
                candidate -> candidate.canStandFor(failed) && accepts.test(candidate.partition, candidate.record);
        for (int round = 0; round < Suspicion.ROUNDS; round++) {
            if (!findControl(batch, passes) || accepts.test(batch.partition(), failed)) {
                return false;
            }
        }
        return true;
    }

    private boolean findControl(FetchedRecords batch, Predicate<Control> passes) {
        if (lastAccepted != null && passes.test(lastAccepted)) {
            return true;
        }
        Deque<Control> neighbours = new ArrayDeque<>();
        Iterables.limit(Lists.reverse(batch.records()), MAX_NEIGHBOURS)
                .forEach(record -> neighbours.add(new Control(batch.partition(), record)));
        return search(neighbours, passes) || search(sampleOf(batch.partition().topic()), passes);
    }

    private boolean search(Deque<Control> candidates, Predicate<Control> passes) {
        long deadlineMs = clock.monotonicMs() + MAX_SEARCH_MS;
        for (int left = candidates.size(); left > 0 && clock.monotonicMs() <= deadlineMs; left--) {
            Control candidate = candidates.remove();
            candidates.add(candidate);
            if (passes.test(candidate)) {
                lastAccepted = candidate;
                return true;
            }
        }
        return false;
    }

    private Deque<Control> sampleOf(String topic) {
        if (nextSample == null && clock.monotonicMs() >= nextSampleMs) {
            nextSample = samples.of(topic, lastSample);
        }
        CompletableFuture<ListMultimap<TopicPartition, LogRecord>> arriving = nextSample;
        if (arriving != null && arriving.isDone()) {
            lastSample = arriving;
            nextSample = null;
            sampled.clear();
            try {
                PartitionLookups.resultOf(arriving)
                        .forEach((partition, record) -> sampled.add(new Control(partition, record)));
            } catch (KafkaException e) {
                throw LogCallFailedException.beforeReading(e);
            }
            nextSampleMs = clock.monotonicMs() + SAMPLE_INTERVAL_MS;
        }
        return sampled;
    }

    private record Control(TopicPartition partition, LogRecord record) {
        /** A missing key or value does not reach its serde. */
        boolean canStandFor(LogRecord failed) {
            return record.value() != null && (record.key() != null || failed.key() == null);
        }
    }
}
