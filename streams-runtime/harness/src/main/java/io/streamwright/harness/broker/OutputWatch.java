package io.streamwright.harness.broker;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Measures how long partitions of a topic get no committed record. A partition counts from its first record.
 *
 * <p>Its own thread polls a consumer; the measurements are guarded by {@code this}.
 */
public final class OutputWatch implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofSeconds(1);

    private final KafkaConsumer<byte[], byte[]> consumer;
    private final CompletableFuture<?> reading;
    private final Map<TopicPartition, Long> lastOutputNanos = new HashMap<>();
    private long longestGapNanos;

    /**
     * Starts to read a topic, which must exist, from its beginning.
     *
     * @param listener gets the records of each poll, on the polling thread
     */
    public OutputWatch(String address, String topic, Consumer<ConsumerRecords<byte[], byte[]>> listener) {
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
        reading = CompletableFuture.runAsync(
                () -> read(topic, listener), task -> new Thread(task, "output-watch").start());
    }

    private void read(String topic, Consumer<ConsumerRecords<byte[], byte[]>> listener) {
        try (consumer) {
            List<PartitionInfo> partitions;
            do { // the responding broker may not know a new topic yet
                partitions = consumer.partitionsFor(topic);
            } while (partitions.isEmpty());
            consumer.assign(partitions.stream()
                    .map(partition -> new TopicPartition(partition.topic(), partition.partition()))
                    .toList());
            while (true) {
                ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
                records.partitions().forEach(this::received);
                listener.accept(records);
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
    public synchronized Duration awaitOutput() throws InterruptedException {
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
