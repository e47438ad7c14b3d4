package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.reflect.Reflection;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.ReaderOptions;
import io.streamwright.loop.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A reader whose consumer fails, before or after a call has taken effect. A poll has three steps of ten records. */
final class KafkaReaderTest {
    private static final TopicPartition PARTITION = new TopicPartition("in", 0);
    private static final int STEP_RECORDS = 10;
    private static final int END_OFFSET = 100;
    private static final int LEADER_EPOCH = 7;

    private final KafkaException refused = new SaslAuthenticationException("refused");
    private final List<FailingConsumer> consumers = new ArrayList<>();
    private final List<OffsetAndMetadata> seeks = new ArrayList<>();
    /** By the number of the call, counting all calls of all consumers. */
    private final Map<Integer, RuntimeException> failuresBefore = new HashMap<>();

    private final Map<Integer, RuntimeException> failuresAfter = new HashMap<>();
    private int calls;
    private long unfetchedRecords;

    private final KafkaReader reader = open();

    static Stream<Arguments> twoCalls() {
        return Lists.<Object>cartesianProduct(List.of(false, true), range(1, 11), range(1, 6)).stream()
                .map(values -> Arguments.of(values.toArray()));
    }

    @ParameterizedTest
    @MethodSource("twoCalls")
    void anyTwoCallsFail_eachRecordIsReturnedOnce_andAFailureIsThrown(
            boolean isAfterEffect, long first, long distance) {
        (isAfterEffect ? failuresAfter : failuresBefore).put((int) first, refused);
        failuresAfter.put((int) (first + distance), refused);
        List<Long> offsets = new ArrayList<>();
        List<KafkaException> thrown = new ArrayList<>();

        while (reader.position(PARTITION) < END_OFFSET) {
            try {
                offsets.addAll(poll());
            } catch (KafkaException failure) {
                thrown.add(failure);
            }
            assertThat(reader.position(PARTITION)).isEqualTo(offsets.size());
            reader.lag(PARTITION).ifPresent(lag -> assertThat(lag).isEqualTo(END_OFFSET - offsets.size()));
        }

        assertThat(offsets).isEqualTo(range(0, END_OFFSET));
        assertThat(thrown).containsOnly(refused);
    }

    @Test
    void responseBringsOnlyANewEnd_caughtUpPartitionLagsAgain() {
        reader.seek(PARTITION, END_OFFSET - 1);
        poll();
        assertThat(reader.lag(PARTITION)).hasValue(0);

        unfetchedRecords = 7;

        assertThat(poll()).isEmpty();
        assertThat(reader.lag(PARTITION)).hasValue(7);
    }

    @Test
    void laterStepFails_earlierRecordsAreReturned_nextPollThrows_seekHasTheLeaderEpoch() {
        assertThat(poll()).isEqualTo(range(0, 30));
        failuresAfter.put(calls + 2, refused);

        assertThat(poll()).isEqualTo(range(30, 40));
        assertThatThrownBy(this::poll).isSameAs(refused);
        assertThat(poll()).isEqualTo(range(40, 70));
        assertThat(Iterables.getLast(seeks)).isEqualTo(new OffsetAndMetadata(40, Optional.of(LEADER_EPOCH), ""));
    }

    @Test
    void topicIsDenied_seekHasNoLeaderEpoch_soTheConsumerAsksForTheLeaderAgain() {
        assertThat(poll()).isEqualTo(range(0, 30));
        failuresBefore.put(calls + 1, new TopicAuthorizationException(Set.of(PARTITION.topic())));

        assertThatThrownBy(this::poll).isInstanceOf(TopicAuthorizationException.class);

        assertThat(poll()).isEqualTo(range(30, 60));
        assertThat(Iterables.getLast(seeks)).isEqualTo(new OffsetAndMetadata(30));
    }

    @Test
    void wakeupBetweenSteps_endsTheNextPoll_withoutASeek() {
        poll();
        seeks.clear();
        failuresBefore.put(calls + 2, new WakeupException());

        assertThat(poll()).isEqualTo(range(30, 40));
        assertThat(poll()).isEmpty();
        assertThat(poll()).isEqualTo(range(40, 70));
        assertThat(seeks).isEmpty();
    }

    @Test
    void laterStepIsOutOfRange_callerSeeks_noOutdatedErrorFollows() {
        poll();
        failuresBefore.put(calls + 2, new OffsetOutOfRangeException(Map.of(PARTITION, 40L)));
        poll();

        reader.seek(PARTITION, 70);

        assertThat(poll()).isEqualTo(range(70, 100));
    }

    @Test
    void logIsTruncated_consumerGetsNoOldLeaderEpoch() {
        poll();
        seeks.clear();
        failuresBefore.put(calls + 1, new LogTruncationException(Map.of(PARTITION, 30L), Map.of()));
        assertThatThrownBy(this::poll).isInstanceOf(LogTruncationException.class);

        poll();

        assertThat(seeks).isEmpty();
    }

    @Test
    void seekFails_consumerIsReplaced() {
        poll();
        reader.seek(PARTITION, 5);
        failuresBefore.put(calls + 1, refused);

        assertThatThrownBy(this::poll).isSameAs(refused);

        assertThat(poll()).isEqualTo(range(5, 35));
        assertThat(consumers).map(MockConsumer::closed).containsExactly(true, false);
    }

    @Test
    void pollFailsAndLeavesThePartitionPaused_nextPollResumesIt() {
        poll();
        failuresAfter.put(calls + 1, refused);
        assertThatThrownBy(this::poll).isSameAs(refused);
        consumers.get(0).pause(Set.of(PARTITION));

        assertThat(poll()).isEqualTo(range(30, 60));
    }

    private static List<Long> range(long start, long end) {
        return LongStream.range(start, end).boxed().toList();
    }

    private List<Long> poll() {
        return reader.poll(Duration.ZERO).stream()
                .flatMap(fetched -> fetched.records().stream())
                .map(LogRecord::offset)
                .toList();
    }

    private KafkaReader open() {
        Admin unused = Reflection.newProxy(Admin.class, (proxy, method, arguments) -> {
            throw new UnsupportedOperationException(method.getName());
        });
        var clock = new ManualClock();
        ReaderConsumers.Source source = kind -> {
            consumers.add(new FailingConsumer());
            return Iterables.getLast(consumers);
        };
        var opened = new KafkaReader(
                new ReaderConsumers(source, false, Runnable::run, clock),
                Map.of(),
                new PollLimits(3 * STEP_RECORDS, Integer.MAX_VALUE, STEP_RECORDS, Long.MAX_VALUE),
                ReaderOptions.Purpose.RESTORE,
                new DeletedTopics(unused, clock, false),
                () -> {});
        opened.assign(Set.of(PARTITION));
        opened.seek(PARTITION, 0);
        return opened;
    }

    private void call(Runnable effect) {
        int number = ++calls;
        if (failuresBefore.containsKey(number)) {
            throw failuresBefore.get(number);
        }
        effect.run();
        if (failuresAfter.containsKey(number)) {
            throw failuresAfter.get(number);
        }
    }

    private final class FailingConsumer extends MockConsumer<byte[], byte[]> {
        private long next;

        FailingConsumer() {
            super("none");
        }

        @Override
        public synchronized void assign(Collection<TopicPartition> partitions) {
            call(() -> super.assign(partitions));
        }

        @Override
        public synchronized void seek(TopicPartition partition, long offset) {
            seek(partition, new OffsetAndMetadata(offset));
        }

        @Override
        public synchronized void seek(TopicPartition partition, OffsetAndMetadata position) {
            call(() -> {
                seeks.add(position);
                next = position.offset();
            });
        }

        @Override
        public synchronized OptionalLong currentLag(TopicPartition partition) {
            call(() -> {});
            return OptionalLong.of(END_OFFSET + unfetchedRecords - next);
        }

        @Override
        public synchronized ConsumerRecords<byte[], byte[]> poll(Duration timeout) {
            long start = next;
            call(() -> next = paused().isEmpty() ? Math.min(END_OFFSET, start + STEP_RECORDS) : start);
            List<ConsumerRecord<byte[], byte[]>> records = LongStream.range(start, next)
                    .mapToObj(offset -> new ConsumerRecord<>(
                            "in",
                            0,
                            offset,
                            0,
                            TimestampType.CREATE_TIME,
                            0,
                            0,
                            new byte[0],
                            new byte[0],
                            new RecordHeaders(),
                            Optional.of(LEADER_EPOCH)))
                    .toList();
            return records.isEmpty()
                    ? ConsumerRecords.empty()
                    : new ConsumerRecords<>(Map.of(PARTITION, records), Map.of(PARTITION, new OffsetAndMetadata(next)));
        }
    }
}
