package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.streamwright.log.ReaderOptions;
import io.streamwright.loop.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Counts the polls of a reader's consumer. The clock moves only when the test says so. */
final class IdleFetchesTest {
    private static final TopicPartition PARTITION = new TopicPartition("input", 0);
    private static final Duration ONE_FETCH = Duration.ofMillis(KafkaLogSettings.INPUT_FETCH_WAIT_MS);

    private final ManualClock clock = new ManualClock();
    private final CountingConsumer consumer = new CountingConsumer();

    @ParameterizedTest
    @CsvSource({"20, 29999, 5", "20, 30000, 1", "10, 30000, 5"})
    void longSilence_pausesFetches_unlessTheUserHasSetTheWait(int fetchWaitMs, long silenceMs, int polls) {
        KafkaReader reader = open(fetchWaitMs);
        clock.nowMs = silenceMs;

        assertThat(pollsOfFiveReads(reader)).isEqualTo(polls);
    }

    @Test
    void recordAfterASilence_isReadAfterOnePause_andEndsThePauses() {
        KafkaReader reader = openPaused();
        consumer.addRecord(new ConsumerRecord<>(PARTITION.topic(), 0, 0, null, null));
        clock.nowMs += IdleFetches.PAUSE_MS;

        assertThat(reader.poll(ONE_FETCH)).hasSize(1);
        assertThat(pollsOfFiveReads(reader)).isEqualTo(5);
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void seekOrResume_endsThePauses(boolean seeks) {
        KafkaReader reader = openPaused();

        if (seeks) {
            reader.seek(PARTITION, 0);
        } else {
            reader.resume(Set.of(PARTITION));
        }

        assertThat(pollsOfFiveReads(reader)).isEqualTo(5);
    }

    @Test
    void wakeup_endsAPollInAPause() {
        KafkaReader reader = openPaused();
        int before = consumer.polls;

        reader.wakeup();

        assertThat(reader.poll(Duration.ofSeconds(2))).isEmpty();
        assertThat(consumer.polls).isEqualTo(before);
    }

    private int pollsOfFiveReads(KafkaReader reader) {
        int before = consumer.polls;
        for (int read = 0; read < 5; read++) {
            assertThat(reader.poll(ONE_FETCH)).isEmpty();
        }
        return consumer.polls - before;
    }

    private KafkaReader openPaused() {
        KafkaReader reader = open(KafkaLogSettings.INPUT_FETCH_WAIT_MS);
        clock.nowMs = IdleFetches.IDLE_AFTER_MS;
        assertThat(reader.poll(ONE_FETCH)).isEmpty();
        return reader;
    }

    private KafkaReader open(int fetchWaitMs) {
        Admin unused = Reflection.newProxy(Admin.class, (proxy, method, arguments) -> {
            throw new UnsupportedOperationException(method.getName());
        });
        var reader = new KafkaReader(
                consumer,
                Map.of("fetch.max.wait.ms", fetchWaitMs),
                ReaderOptions.Purpose.INPUT,
                new DeletedTopics(unused, new ManualClock(), false),
                clock,
                () -> {});
        reader.assign(Set.of(PARTITION));
        reader.seek(PARTITION, 0);
        return reader;
    }

    private static final class CountingConsumer extends MockConsumer<byte[], byte[]> {
        private int polls;

        CountingConsumer() {
            super("none");
        }

        @Override
        public synchronized ConsumerRecords<byte[], byte[]> poll(Duration timeout) {
            polls++;
            return super.poll(timeout);
        }
    }

    private static final class ManualClock implements Clock {
        private long nowMs;

        @Override
        public long nowMs() {
            return nowMs;
        }

        @Override
        public long nanoTime() {
            return TimeUnit.MILLISECONDS.toNanos(nowMs);
        }
    }
}
