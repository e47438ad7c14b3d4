package io.streamwright.benchmarks.features;

import io.streamwright.benchmarks.wide.Cell;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;

/** Reads a topic with as many records as a cell's backlog, with a consumer that has default settings apart from its isolation level. */
final class PlainReader implements AutoCloseable {
    private final KafkaConsumer<Long, Long> consumer;
    private int remaining;

    PlainReader(Cell cell, String topic) {
        consumer = new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        cell.address(),
                        "isolation.level",
                        "read_committed",
                        "auto.offset.reset",
                        "earliest"),
                new LongDeserializer(),
                new LongDeserializer());
        consumer.assign(IntStream.range(0, cell.backlog().partitions())
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .toList());
        remaining = cell.backlog().records();
    }

    boolean hasMore() {
        return remaining > 0;
    }

    ConsumerRecords<Long, Long> poll() {
        ConsumerRecords<Long, Long> records = consumer.poll(Duration.ofSeconds(1));
        remaining -= records.count();
        return records;
    }

    /** Does not wait for the broker to respond to the last fetch. */
    @Override
    public void close() {
        consumer.close(org.apache.kafka.clients.consumer.CloseOptions.timeout(Duration.ZERO));
    }
}
