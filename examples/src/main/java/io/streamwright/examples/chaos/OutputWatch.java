package io.streamwright.examples.chaos;

import io.streamwright.examples.ledger.LedgerJob;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Measures how long partitions of the ledger's output get no committed record. A partition counts from its first record.
 *
 * <p>Its own thread polls a consumer; the measurements are guarded by {@code this}.
 */
final class OutputWatch implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofSeconds(1);

    private final Consumer<byte[], byte[]> consumer;
    private final CompletableFuture<?> reading;
    private final Map<TopicPartition, Long> lastOutputNanos = new HashMap<>();
    private long longestGapNanos;

    /** Starts to read the output topic, which must exist, from its beginning. */
    OutputWatch(String address) {
        consumer = new KafkaConsumer<>(
                Map.of(
                        ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG,
                        address,
                        ConsumerConfig.ISOLATION_LEVEL_CONFIG,
                        "read_committed",
                        ConsumerConfig.AUTO_OFFSET_RESET_CONFIG,
                        "earliest",
                        // Its own wait for a frozen broker must not be what is measured.
                        ConsumerConfig.REQUEST_TIMEOUT_MS_CONFIG,
                        2_000),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
        reading = CompletableFuture.runAsync(this::read, task -> new Thread(task, "output-watch").start());
    }

    private void read() {
        try (consumer) {
            consumer.assign(consumer.partitionsFor(LedgerJob.OUTPUT_TOPIC).stream()
                    .map(partition -> new TopicPartition(partition.topic(), partition.partition()))
                    .toList());
            while (true) {
                consumer.poll(POLL).partitions().forEach(this::received);
            }
        } catch (WakeupException closed) {
            // close() ends the loop.
        }
    }

    private synchronized void received(TopicPartition partition) {
        long now = System.nanoTime();
        Long last = lastOutputNanos.put(partition, now);
        if (last != null) {
            longestGapNanos = Math.max(longestGapNanos, now - last);
        }
        notifyAll();
    }

    /**
     * Waits until every partition has new output, and returns the longest gap in any partition since the last call.
     *
     * @throws IllegalStateException on timeout
     */
    synchronized Duration awaitOutput() throws InterruptedException {
        long start = System.nanoTime();
        while (lastOutputNanos.isEmpty() || !silentSince(start).isEmpty()) {
            if (reading.isDone()) {
                reading.join(); // throws the consumer's failure
            }
            if (System.nanoTime() - start > LIMIT.toNanos()) {
                throw new IllegalStateException("no output for " + LIMIT.toSeconds() + " s in "
                        + (lastOutputNanos.isEmpty() ? "any partition" : silentSince(start)));
            }
            TimeUnit.MILLISECONDS.timedWait(this, POLL.toMillis());
        }
        Duration longest = Duration.ofNanos(longestGapNanos);
        longestGapNanos = 0;
        return longest;
    }

    private List<TopicPartition> silentSince(long nanos) {
        return lastOutputNanos.entrySet().stream()
                .filter(last -> last.getValue() - nanos < 0)
                .map(Map.Entry::getKey)
                .toList();
    }

    @Override
    public void close() {
        consumer.wakeup();
        reading.join();
    }
}
