package io.streamwright.benchmarks.trial;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import com.google.common.primitives.Longs;
import io.streamwright.benchmarks.data.Nexmark;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Makes the preloaded input of Nexmark arrive as from a live producer: evenly in all partitions, and only while the engine
 * keeps up. Otherwise the first sub-topology would run far ahead of the others, and no part of a run would be
 * representative.
 *
 * <p>Static, because Flink serializes user functions. Thread-safe.
 */
public final class InputGate {
    /** How many events a partition may be ahead of another: a third of the windows' grace. */
    private static final long MAX_SKEW = 200_000;

    private static final AtomicLongArray NEXT_EVENTS = new AtomicLongArray(Nexmark.PARTITIONS);
    private static final AtomicLongArray NEXT_OFFSETS = new AtomicLongArray(Nexmark.PARTITIONS);
    private static volatile boolean open = true;

    private InputGate() {}

    /** Notes that the engine has received an input record, and all earlier ones of its partition. */
    public static void passed(ConsumerRecord<byte[], byte[]> record) {
        NEXT_EVENTS.setRelease(record.partition(), Longs.fromByteArray(record.key()) + 1);
        NEXT_OFFSETS.setRelease(record.partition(), record.offset() + 1);
    }

    static void setOpen(boolean isOpen) {
        open = isOpen;
    }

    /** Returns for each partition the number below which all of its events have passed. */
    static List<Long> nextEvents() {
        return IntStream.range(0, Nexmark.PARTITIONS).mapToObj(NEXT_EVENTS::get).toList();
    }

    static long nextOffset(TopicPartition input) {
        return NEXT_OFFSETS.get(input.partition());
    }

    /** Returns a consumer that reads {@code topic} through the gate. */
    public static Consumer<byte[], byte[]> consumer(Map<String, Object> settings, String topic) {
        return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer()) {
            @Override
            public ConsumerRecords<byte[], byte[]> poll(Duration timeout) {
                long limit = open ? Collections.min(nextEvents()) + MAX_SKEW : 0;
                Set<TopicPartition> held = new HashSet<>(Sets.difference(assignment(), paused()));
                held.removeIf(each -> !each.topic().equals(topic) || NEXT_EVENTS.get(each.partition()) < limit);
                pause(held);
                try {
                    ConsumerRecords<byte[], byte[]> polled = super.poll(timeout);
                    for (TopicPartition partition : polled.partitions()) {
                        if (partition.topic().equals(topic)) {
                            passed(Iterables.getLast(polled.records(partition)));
                        }
                    }
                    return polled;
                } finally {
                    resume(held);
                }
            }
        };
    }
}
