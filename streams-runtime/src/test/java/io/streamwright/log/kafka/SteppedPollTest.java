package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import io.streamwright.bytes.HeapShare;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.log.client.Payload;
import io.streamwright.log.client.ReaderOptions;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Polls of a consumer that unpacks records as Kafka's does, with the limits of a heap of 16 MiB. */
final class SteppedPollTest {
    private static final long HEAP_BYTES = 16 << 20;
    private static final int LARGE = 100_000;
    private static final List<TopicPartition> PARTITIONS =
            List.of(new TopicPartition("in", 0), new TopicPartition("in", 1));

    private final Map<TopicPartition, OffsetAndMetadata> positions =
            new HashMap<>(Maps.toMap(PARTITIONS, any -> new OffsetAndMetadata(0)));

    enum Part {
        KEY,
        VALUE,
        HEADER
    }

    @ParameterizedTest
    @CsvSource({"KEY,true,", "VALUE,true,", "HEADER,true,", "VALUE,true,5000", "VALUE,false,"})
    void sizesJump_eachPollIsBounded_andEachRecordComesOnce(Part part, boolean canDrop, @Nullable Integer configured) {
        PollLimits limits = PollLimits.of(
                ReaderOptions.DEFAULT,
                HEAP_BYTES,
                configured == null ? OptionalInt.empty() : OptionalInt.of(configured),
                canDrop);
        IntUnaryOperator sizes = offset -> offset >= 100 && offset < 150 ? LARGE : 1;
        var consumer = new Unpacking(limits, 200, part, sizes);
        Multiset<TopicPartition> counts = HashMultiset.create();

        while (counts.size() < 400) {
            assertThat(consumer.paused()).isEmpty();
            List<FetchedRecords> polled = poll(consumer);
            long bytes = 0;
            for (FetchedRecords fetched : polled) {
                assertThat(fetched.records()).isNotEmpty();
                for (LogRecord record : fetched.records()) {
                    int offset = counts.add(fetched.partition(), 1);
                    assertThat(record.offset()).isEqualTo(offset);
                    assertThat(Payload.bytesOf(record.key(), record.value(), record.headers()))
                            .isEqualTo(sizes.applyAsInt(offset) + 3L);
                    bytes += sizes.applyAsInt(offset);
                }
                assertThat(fetched.nextOffset()).isEqualTo(counts.count(fetched.partition()));
            }
            assertThat(bytes).isBetween(1L, HEAP_BYTES / 6);
        }
        assertThat(consumer.largestStepBytes).isLessThan(HEAP_BYTES / 8);
    }

    @Test
    void smallRecords_fillThePoll() {
        assertThat(poll(smallRecords()).get(0).records()).hasSize(30);
    }

    @Test
    void interceptorOrSupplier_seesNoDroppedRecord() {
        assertThat(stepBytes(Map.of())).isEqualTo(HeapShare.STEP_OF_A_POLL.bytes());
        assertThat(stepBytes(Map.of("consumer.interceptor.classes", "Own"))).isEqualTo(Long.MAX_VALUE);
        assertThat(stepBytes(Map.of("default.client.supplier", "Own"))).isEqualTo(Long.MAX_VALUE);
    }

    private static long stepBytes(Map<String, ?> config) {
        return new KafkaLogSettings("unused:1", config)
                .pollLimits(ReaderOptions.DEFAULT)
                .stepBytes();
    }

    private static Unpacking smallRecords() {
        return new Unpacking(new PollLimits(30, LARGE, 10, LARGE), 100, Part.VALUE, offset -> 1);
    }

    private List<FetchedRecords> poll(Unpacking consumer) {
        var poll = new SteppedPoll(consumer, consumer.limits, false, positions);
        List<FetchedRecords> fetched = poll.run(Duration.ZERO);
        assertThat(poll.failure()).isNull();
        positions.putAll(poll.reached());
        return fetched;
    }

    private static final class Unpacking extends MockConsumer<byte[], byte[]> {
        private final PollLimits limits;
        private final int endOffset;
        private final Part part;
        private final IntUnaryOperator sizes;
        private long largestStepBytes;

        Unpacking(PollLimits limits, int endOffset, Part part, IntUnaryOperator sizes) {
            super("none");
            this.limits = limits;
            this.endOffset = endOffset;
            this.part = part;
            this.sizes = sizes;
            assign(PARTITIONS);
            PARTITIONS.forEach(partition -> seek(partition, 0));
        }

        @Override
        public synchronized ConsumerRecords<byte[], byte[]> poll(Duration timeout) {
            var _ = super.poll(Duration.ZERO); // runs a scheduled task, and throws
            Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> records = new HashMap<>();
            Map<TopicPartition, OffsetAndMetadata> next = new HashMap<>();
            int count = 0;
            long bytes = 0;
            for (TopicPartition partition : PARTITIONS) {
                if (paused().contains(partition)) {
                    continue;
                }
                for (int offset = (int) position(partition);
                        offset < endOffset && count++ < limits.stepRecords();
                        offset++) {
                    ConsumerRecord<byte[], byte[]> record = unpack(partition, offset);
                    bytes += Payload.bytesOf(
                            record.key(), record.value(), record.headers().toArray());
                    records.computeIfAbsent(partition, any -> new ArrayList<>()).add(record);
                    next.put(partition, new OffsetAndMetadata(offset + 1L));
                }
            }
            next.forEach(this::seek);
            largestStepBytes = Math.max(largestStepBytes, bytes);
            return new ConsumerRecords<>(records, next);
        }

        private ConsumerRecord<byte[], byte[]> unpack(TopicPartition partition, int offset) {
            Function<Part, ByteBuffer> content =
                    each -> ByteBuffer.allocate(each == part ? sizes.applyAsInt(offset) : 1);
            Headers headers =
                    new RecordHeaders().add("h", content.apply(Part.HEADER).array());
            var deserializer = new UnpackLimit.LimitedDeserializer();
            byte[] key = deserializer.deserialize("in", headers, content.apply(Part.KEY));
            byte[] value = deserializer.deserialize("in", headers, content.apply(Part.VALUE));
            return new ConsumerRecord<>(
                    "in",
                    partition.partition(),
                    offset,
                    0,
                    TimestampType.CREATE_TIME,
                    0,
                    0,
                    key,
                    value,
                    headers,
                    Optional.empty());
        }
    }
}
