package io.streamwright.log.kafka;

import io.streamwright.loop.Clock;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates consumers, one at a time, away from the reading thread, since that can wait for DNS, a login or the brokers.
 * It tries again after a retriable failure.
 *
 * <p>Thread-safe: one lock, which is not held while the consumer is created or prepared.
 */
final class ConsumerOpening implements AutoCloseable {
    static final long FIRST_BACKOFF_MS = 250;

    private static final Logger LOG = LoggerFactory.getLogger(ConsumerOpening.class);
    private static final long MAX_BACKOFF_MS = 4_000;

    private final Supplier<ReaderConsumers.Kind> kind;
    private final ReaderConsumers.Source source;
    private final Executor calls;
    private final Clock clock;

    private @Nullable Consumer<byte[], byte[]> consumer;
    private @Nullable Throwable failure;
    private boolean isRunning;
    private boolean isClosed;
    private long dueMs = Long.MIN_VALUE;
    private long startedAtMs;
    private long backoffMs = FIRST_BACKOFF_MS;

    ConsumerOpening(Supplier<ReaderConsumers.Kind> kind, ReaderConsumers.Source source, Executor calls, Clock clock) {
        this.kind = kind;
        this.source = source;
        this.calls = calls;
        this.clock = clock;
    }

    /**
     * Hands over the consumer if it is ready. Otherwise starts an attempt if one is due, and returns null.
     *
     * @param reaching the partitions whose leaders the consumer must have reached before it is ready
     * @throws RuntimeException if an attempt has failed, and the error is not retriable
     */
    synchronized @Nullable Consumer<byte[], byte[]> poll(Set<TopicPartition> reaching) {
        if (!isRunning && !isClosed && consumer == null && failure == null && clock.monotonicMs() >= dueMs) {
            Set<TopicPartition> partitions = Set.copyOf(reaching);
            isRunning = true;
            startedAtMs = clock.monotonicMs();
            calls.execute(() -> attempt(partitions));
        }
        if (isRunning) {
            return null;
        }
        Throwable thrown = failure;
        Consumer<byte[], byte[]> ready = consumer;
        failure = null;
        consumer = null;
        if (thrown instanceof RetriableException) {
            LOG.warn("a consumer cannot be opened yet, next attempt in {} ms: {}", backoffMs, thrown.toString());
            dueMs = clock.monotonicMs() + backoffMs;
            backoffMs = Math.min(MAX_BACKOFF_MS, 2 * backoffMs);
        } else if (thrown != null) {
            throw KafkaFailures.of(thrown);
        }
        return ready;
    }

    /** Returns when to poll again: soon at first, and less often the longer an attempt lasts. */
    synchronized long pollIntervalMs() {
        return Math.clamp((clock.monotonicMs() - startedAtMs) / 4, 1, FIRST_BACKOFF_MS);
    }

    private void attempt(Set<TopicPartition> partitions) {
        try {
            Consumer<byte[], byte[]> created = source.open(kind.get());
            if (keep(created) && !partitions.isEmpty()) {
                var _ = created.endOffsets(partitions);
            }
            ended(null);
        } catch (RuntimeException | Error thrown) {
            ended(thrown);
        }
    }

    /** Lets {@link #close} wake the consumer, and returns whether it is still wanted. */
    private synchronized boolean keep(Consumer<byte[], byte[]> created) {
        consumer = created;
        return !isClosed;
    }

    private synchronized void ended(@Nullable Throwable thrown) {
        isRunning = false;
        failure = isClosed ? null : thrown;
        if (isClosed || thrown != null) {
            discard();
        }
    }

    private void discard() {
        Consumer<byte[], byte[]> unwanted = consumer;
        consumer = null;
        if (unwanted != null) {
            source.release(unwanted);
        }
    }

    /** Closes a consumer that was not handed over, now or when its attempt ends. */
    @Override
    public synchronized void close() {
        isClosed = true;
        if (!isRunning) {
            discard();
        } else if (consumer != null) {
            consumer.wakeup();
        }
    }
}
