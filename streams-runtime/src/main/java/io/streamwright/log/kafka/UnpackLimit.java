package io.streamwright.log.kafka;

import com.google.common.collect.Sets;
import io.streamwright.log.client.Payload;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Set;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/**
 * Limits the bytes that one poll of a consumer keeps. Kafka limits only the number of records and their compressed size.
 *
 * <p>A consumer unpacks one record at a time, and passes it to its deserializers on the polling thread. Once the limit is reached, those
 * drop the content of all further records. They could end the poll only with an exception, which the consumer logs as an error.
 *
 * <p>At half of the limit they pause the consumer, which then goes on to no other partition. Otherwise the same partition could lose its
 * records in every poll.
 *
 * <p>The dropped records are fetched again. A client supplier chooses its own deserializers, and an interceptor would
 * see the dropped records. With either, nothing is dropped, and a step has one record for each 4 MiB of heap.
 *
 * <p>Confined to the polling thread.
 */
final class UnpackLimit {
    private static final byte[] DROPPED = new byte[0];
    private static final ScopedValue<UnpackLimit> CURRENT = ScopedValue.newInstance();

    private final Consumer<byte[], byte[]> consumer;
    private final long maxBytes;

    private long bytes;
    private Set<TopicPartition> paused = Set.of();

    /** The headers of the record that has reached the limit, by which its value is recognized after its key. */
    private @Nullable Headers lastKept;

    /** Creates the limit of one poll. */
    UnpackLimit(Consumer<byte[], byte[]> consumer, long maxBytes) {
        this.consumer = consumer;
        this.maxBytes = maxBytes;
    }

    /** Polls the consumer. If it has {@link LimitedDeserializer}s, the result may end in records that were {@linkplain #isDropped dropped}. */
    ConsumerRecords<byte[], byte[]> poll(Duration timeout) {
        try {
            return ScopedValue.where(CURRENT, this).call(() -> consumer.poll(timeout));
        } finally {
            if (hasEndedPoll()) {
                consumer.resume(paused);
            }
        }
    }

    /** Returns whether the poll may have left fetched records behind because of their size. */
    boolean hasEndedPoll() {
        return !paused.isEmpty();
    }

    @SuppressWarnings("ReferenceEquality") // the instance is the marker
    static boolean isDropped(ConsumerRecord<byte[], byte[]> record) {
        return record.value() == DROPPED || record.key() == DROPPED;
    }

    @SuppressWarnings("ReferenceEquality") // two records can have equal headers
    private boolean admits(Headers headers, int dataBytes) {
        if (bytes >= maxBytes) {
            return headers == lastKept;
        }
        bytes += dataBytes + Payload.bytesOf(null, null, headers.toArray());
        if (bytes >= maxBytes) {
            lastKept = headers;
        }
        if (bytes >= maxBytes / 2 && paused.isEmpty()) {
            paused = Set.copyOf(Sets.difference(consumer.assignment(), consumer.paused()));
            consumer.pause(paused);
        }
        return true;
    }

    /** Copies keys and values. It has no limit outside of {@link UnpackLimit#poll}. */
    static final class LimitedDeserializer extends ByteArrayDeserializer {
        @Override
        public byte[] deserialize(String topic, Headers headers, ByteBuffer data) {
            if (!CURRENT.isBound() || CURRENT.get().admits(headers, data.remaining())) {
                byte[] copy = new byte[data.remaining()];
                data.get(data.position(), copy);
                return copy;
            }
            for (Header header : headers.toArray()) {
                headers.remove(header.key()); // it refers to the whole unpacked record
            }
            return DROPPED;
        }
    }
}
