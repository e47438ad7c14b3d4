package io.streamwright.log.kafka;

import static io.streamwright.log.kafka.ReaderConsumers.IDLE_FETCH_WAIT_MS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.streamwright.log.ReaderOptions;
import io.streamwright.loop.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** Which of a reader's consumers is polled. The clock moves by the timeout of each empty poll. */
final class ReaderConsumersTest {
    private static final TopicPartition FIRST = new TopicPartition("input", 0);
    private static final TopicPartition SECOND = new TopicPartition("input", 1);
    private static final int MAX_POLL_RECORDS = 3;

    private final ManualClock clock = new ManualClock();
    private final List<String> polls = new ArrayList<>();
    private final NotingConsumer main = new NotingConsumer("main");
    private final NotingConsumer idle = new NotingConsumer("idle");
    private Supplier<Consumer<byte[], byte[]>> opener = () -> idle;

    @Test
    void silence_movesTheFetchesToTheIdleConsumer_alsoWithinOnePoll() {
        KafkaReader reader = open();
        reader.pause(Set.of(SECOND));
        main.deliver(FIRST, 0, 2);
        reader.poll(Duration.ZERO);

        reader.poll(Duration.ofMinutes(1));

        assertThat(polls).containsExactly("main", "main", "main", "idle");
        assertThat(idle.position(FIRST)).isEqualTo(2);
        assertThat(idle.paused()).containsExactly(SECOND);
    }

    @Test
    void timeBetweenPolls_isNoSilence() {
        KafkaReader reader = open();
        clock.advanceMs(10 * IDLE_FETCH_WAIT_MS);

        assertThat(nextPoll(reader)).isEqualTo("main");
        assertThat(nextPoll(reader)).isEqualTo("main");
    }

    @Test
    void recordAfterASilence_isReadAtOnce_andChangesNothing() {
        KafkaReader reader = openIdle();
        idle.deliver(FIRST, 0, 1);

        assertThat(reader.poll(Duration.ZERO)).hasSize(1);
        assertThat(nextPoll(reader)).isEqualTo("idle");
    }

    @Test
    void fullPoll_movesTheFetchesBack() {
        KafkaReader reader = openIdle();
        idle.deliver(FIRST, 0, MAX_POLL_RECORDS);
        reader.poll(Duration.ZERO);

        assertThat(nextPoll(reader)).isEqualTo("main");
        assertThat(main.position(FIRST)).isEqualTo(MAX_POLL_RECORDS);
    }

    @Test
    void rewind_movesTheFetchesBack() {
        KafkaReader reader = open();
        main.deliver(FIRST, 0, 2);
        reader.poll(Duration.ZERO);
        reader.poll(Duration.ofMinutes(1));

        reader.seek(FIRST, 1);

        assertThat(nextPoll(reader)).isEqualTo("main");
        assertThat(main.position(FIRST)).isEqualTo(1);
    }

    @Test
    void resume_movesTheFetchesBack() {
        KafkaReader reader = open();
        reader.pause(Set.of(SECOND));
        reader.poll(Duration.ofMinutes(1));

        reader.resume(Set.of(SECOND));

        assertThat(nextPoll(reader)).isEqualTo("main");
        assertThat(main.paused()).isEmpty();
    }

    @Test
    void assignmentThatChangesWhileIdle_reachesTheMainConsumer() {
        KafkaReader reader = openIdle();
        var third = new TopicPartition("input", 2);

        reader.assign(Set.of(FIRST, third));
        reader.seek(third, 7);

        assertThat(nextPoll(reader)).isEqualTo("main");
        assertThat(main.assignment()).containsExactlyInAnyOrder(FIRST, third);
        assertThat(main.position(third)).isEqualTo(7);
    }

    @Test
    void wakeupBeforeAChangeOfConsumer_isNotLost() {
        KafkaReader reader = openIdle();
        reader.wakeup();
        reader.seek(FIRST, 0);
        long beforeMs = clock.nowMs();

        reader.poll(Duration.ofMinutes(1));

        assertThat(clock.nowMs()).isEqualTo(beforeMs);
    }

    @Test
    void idleConsumerThatCannotBeCreated_failsNoPoll() {
        opener = () -> {
            throw new KafkaException("no address");
        };
        KafkaReader reader = open();

        reader.poll(Duration.ofMinutes(1));

        assertThat(polls).containsOnly("main");
    }

    @Test
    void close_closesBothConsumers() {
        openIdle().close();

        assertThat(List.of(main, idle)).allMatch(MockConsumer::closed);
    }

    @Test
    void waitThatTheUserHasSet_needsNoIdleConsumer() {
        assertThat(KafkaLogSettings.idleReader(Map.of("fetch.max.wait.ms", 10))).isEmpty();
    }

    private String nextPoll(KafkaReader reader) {
        polls.clear();
        reader.poll(Duration.ZERO);
        return String.join(", ", polls);
    }

    private KafkaReader openIdle() {
        KafkaReader reader = open();
        reader.poll(Duration.ofMinutes(1));
        assertThat(polls).endsWith("idle");
        return reader;
    }

    private KafkaReader open() {
        Admin unused = Reflection.newProxy(Admin.class, (proxy, method, arguments) -> {
            throw new UnsupportedOperationException(method.getName());
        });
        var reader = new KafkaReader(
                new ReaderConsumers(main, opener, clock),
                Map.of("max.poll.records", MAX_POLL_RECORDS),
                ReaderOptions.Purpose.INPUT,
                new DeletedTopics(unused, new ManualClock(), false), // a clock that stands still
                () -> {});
        reader.assign(Set.of(FIRST, SECOND));
        reader.seek(FIRST, 0);
        reader.seek(SECOND, 0);
        return reader;
    }

    private final class NotingConsumer extends MockConsumer<byte[], byte[]> {
        private final String name;

        NotingConsumer(String name) {
            super("none");
            this.name = name;
        }

        void deliver(TopicPartition partition, long offset, int count) {
            schedulePollTask(() -> {
                updateEndOffsets(Map.of(partition, offset + count));
                for (long next = offset; next < offset + count; next++) {
                    addRecord(new ConsumerRecord<>(partition.topic(), partition.partition(), next, null, null));
                }
            });
        }

        @Override
        public synchronized ConsumerRecords<byte[], byte[]> poll(Duration timeout) {
            polls.add(name);
            ConsumerRecords<byte[], byte[]> polled = super.poll(timeout);
            clock.advanceMs(polled.isEmpty() ? timeout.toMillis() : 0);
            return polled;
        }
    }
}
