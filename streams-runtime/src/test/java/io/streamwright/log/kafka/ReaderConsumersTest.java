package io.streamwright.log.kafka;

import static io.streamwright.log.kafka.ReaderConsumers.CALM_MS;
import static io.streamwright.log.kafka.ReaderConsumers.CLOSE_AFTER_MS;
import static io.streamwright.log.kafka.ReaderConsumers.MAIN_FETCH_WAIT_MS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.streamwright.log.client.ReaderOptions;
import io.streamwright.loop.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.metrics.Metrics;
import org.junit.jupiter.api.Test;

/** Which of a reader's consumers is polled. The clock moves by the timeout of each empty poll. */
final class ReaderConsumersTest {
    private static final TopicPartition FIRST = new TopicPartition("input", 0);
    private static final TopicPartition SECOND = new TopicPartition("input", 1);
    private static final int MAX_POLL_RECORDS = 3;

    private final ManualClock clock = new ManualClock();
    private final List<String> polls = new ArrayList<>();
    private final NotingConsumer main = new NotingConsumer("main");
    private NotingConsumer busy = new NotingConsumer("busy");
    private Supplier<Consumer<byte[], byte[]>> opener = () -> busy;
    private Supplier<Consumer<byte[], byte[]>> mainOpener = () -> main;
    private final NotingConsumer slowLink = new NotingConsumer("slow link");
    private Executor calls = Runnable::run;

    @Test
    void firstSeekAndResumeOfAPartition_needNoBusyConsumer() {
        KafkaReader reader = openAndRead();
        reader.pause(Set.of(SECOND));

        reader.seek(SECOND, 5);
        reader.resume(Set.of(SECOND));

        assertThat(nextPoll(reader)).isEqualTo("main");
    }

    @Test
    void fullPoll_movesTheFetchesToTheBusyConsumer() {
        KafkaReader reader = open();
        reader.pause(Set.of(SECOND));
        main.deliver(FIRST, 0, MAX_POLL_RECORDS);
        reader.poll(Duration.ZERO);

        assertThat(nextPoll(reader)).isEqualTo("busy");
        assertThat(busy.position(FIRST)).isEqualTo(MAX_POLL_RECORDS);
        assertThat(busy.paused()).containsExactly(SECOND);
    }

    @Test
    void rewind_movesTheFetchesToTheBusyConsumer() {
        KafkaReader reader = openAndRead();

        reader.seek(FIRST, 1);

        assertThat(nextPoll(reader)).isEqualTo("busy");
        assertThat(busy.position(FIRST)).isEqualTo(1);
    }

    @Test
    void silence_movesTheFetchesBack_alsoWithinOnePoll() {
        KafkaReader reader = openBusy();
        busy.deliver(FIRST, 2, 1);
        reader.poll(Duration.ZERO);
        polls.clear();

        reader.poll(Duration.ofMillis(3 * MAIN_FETCH_WAIT_MS));

        assertThat(polls).containsExactly("busy", "busy", "main");
        assertThat(main.position(FIRST)).isEqualTo(3);
    }

    @Test
    void timeBetweenPolls_doesNotMoveTheFetchesBack() {
        KafkaReader reader = openBusy();
        busy.deliver(FIRST, 2, MAX_POLL_RECORDS);
        reader.poll(Duration.ZERO);
        clock.advanceMs(10 * CALM_MS);

        assertThat(nextPoll(reader)).isEqualTo("busy");
        assertThat(nextPoll(reader)).isEqualTo("busy");
    }

    @Test
    void lightLoadWithoutSilence_movesTheFetchesBack() {
        KafkaReader reader = openBusy();
        for (int record = 0; record < 100; record++) {
            busy.deliver(FIRST, 2 + record, 1);
            assertThat(nextPoll(reader)).isEqualTo("busy");
            clock.advanceMs(CALM_MS / 100);
        }

        assertThat(nextPoll(reader)).isEqualTo("main");
        assertThat(main.position(FIRST)).isEqualTo(102);
    }

    @Test
    void unusedBusyConsumer_isClosed_andTheNextOneGetsAllPositions() {
        KafkaReader reader = openBusy();

        reader.poll(Duration.ofMillis(2 * CLOSE_AFTER_MS));
        assertThat(busy.closed()).isTrue();

        busy = new NotingConsumer("next");
        reader.resume(Set.of(FIRST));
        assertThat(nextPoll(reader)).isEqualTo("next");
        assertThat(busy.position(FIRST)).isEqualTo(2);
        assertThat(busy.position(SECOND)).isZero();
    }

    @Test
    void assignmentThatChangesWhileBusy_reachesTheMainConsumer() {
        KafkaReader reader = openBusy();
        var third = new TopicPartition("input", 2);

        reader.assign(Set.of(FIRST, third));
        reader.seek(third, 7);
        reader.poll(Duration.ofMillis(CALM_MS));

        assertThat(main.assignment()).containsExactlyInAnyOrder(FIRST, third);
        assertThat(main.position(third)).isEqualTo(7);
    }

    @Test
    void wakeupBeforeAChangeOfConsumer_isNotLost() {
        KafkaReader reader = openAndRead();
        reader.wakeup();
        reader.seek(FIRST, 0);
        long beforeMs = clock.nowMs();

        reader.poll(Duration.ofMinutes(1));

        assertThat(clock.nowMs()).isEqualTo(beforeMs);
    }

    @Test
    void busyConsumerThatCannotBeCreated_failsNoPoll() {
        opener = () -> {
            throw new KafkaException("no address");
        };
        KafkaReader reader = openAndRead();

        reader.seek(FIRST, 0);

        assertThat(nextPoll(reader)).isEqualTo("main");
    }

    @Test
    void busyConsumerThatReachesNoBroker_doesNotTakeOver_butALaterOneDoes() {
        busy.reachesBrokers = false;
        KafkaReader reader = openAndRead();
        reader.seek(FIRST, 0);
        assertThat(nextPoll(reader)).isEqualTo("main");
        assertThat(busy.closed()).isTrue();

        busy = new NotingConsumer("next");
        clock.advanceMs(ConsumerOpening.FIRST_BACKOFF_MS);

        assertThat(nextPoll(reader)).isEqualTo("next");
    }

    @Test
    void slowCreationOfTheBusyConsumer_delaysNeitherPollNorClose() {
        List<Runnable> pending = new ArrayList<>();
        calls = pending::add;
        KafkaReader reader = openAndRead();
        reader.seek(FIRST, 0);

        assertThat(nextPoll(reader)).isEqualTo("main");
        reader.close();
        pending.forEach(Runnable::run);

        assertThat(busy.closed()).isTrue();
    }

    @Test
    void mainConsumerThatCannotBeCreatedYet_getsItsPositionsLater() {
        mainOpener = () -> {
            throw new NetworkException("no address");
        };
        KafkaReader reader = open();
        reader.seek(FIRST, 4);
        reader.pause(Set.of(SECOND));
        reader.wakeup();
        assertThat(reader.poll(Duration.ofHours(1))).isEmpty();
        assertThat(reader.lag(FIRST)).isEmpty();

        mainOpener = () -> main;
        clock.advanceMs(ConsumerOpening.FIRST_BACKOFF_MS);

        assertThat(nextPoll(reader)).isEqualTo("main");
        assertThat(main.position(FIRST)).isEqualTo(4);
        assertThat(main.paused()).containsExactly(SECOND);
    }

    @Test
    void silenceDuringABacklog_doesNotMoveTheFetchesBack() {
        KafkaReader reader = openAndRead();
        reader.seek(FIRST, 0);
        polls.clear();

        reader.poll(Duration.ofMillis(2 * CALM_MS));

        assertThat(polls).containsOnly("busy");
    }

    @Test
    void fetchTimesOutTwiceAtABrokerThatResponds_isRepeatedWithALongerTimeout() {
        KafkaReader reader = openAndRead();
        respond(reader, 1, 1);

        respondAfterSilence(reader, 1);
        respondAfterSilence(reader, 1);

        assertThat(nextPoll(reader)).isEqualTo("slow link");
        assertThat(slowLink.position(FIRST)).isEqualTo(2);
        assertThat(main.closed()).isTrue();
    }

    @Test
    void brokerFreezesNowAndThen_keepsTheShortTimeout() {
        KafkaReader reader = openAndRead();

        for (int freeze = 0; freeze < 3; freeze++) {
            respond(reader, 5, 0);
            respondAfterSilence(reader, 3);
        }

        assertThat(nextPoll(reader)).isEqualTo("main");
    }

    @Test
    void brokerIsSilentWithoutUnansweredRequests_keepsTheShortTimeout() {
        KafkaReader reader = openAndRead();
        respond(reader, 1, 0);

        respondAfterSilence(reader, 0);
        respondAfterSilence(reader, 1);

        assertThat(nextPoll(reader)).isEqualTo("main");
    }

    private void respondAfterSilence(KafkaReader reader, int moreUnanswered) {
        for (int second = 0; second < 5; second++) {
            reader.poll(Duration.ofSeconds(1));
        }
        respond(reader, 1, moreUnanswered);
    }

    private void respond(KafkaReader reader, int seconds, int moreUnanswered) {
        main.requests += moreUnanswered;
        for (int second = 0; second < seconds; second++) {
            main.requests++;
            main.responses++;
            reader.poll(Duration.ofSeconds(1));
        }
    }

    @Test
    void close_closesBothConsumers() {
        openBusy().close();

        assertThat(List.of(main, busy)).allMatch(MockConsumer::closed);
    }

    @Test
    void waitThatTheUserHasSet_needsNoBusyConsumer() {
        assertThat(KafkaLogSettings.busyReader(Map.of("fetch.max.wait.ms", 10))).isEmpty();
    }

    private String nextPoll(KafkaReader reader) {
        polls.clear();
        reader.poll(Duration.ZERO);
        return String.join(", ", polls);
    }

    private KafkaReader openBusy() {
        KafkaReader reader = openAndRead();
        reader.pause(Set.of(FIRST));
        reader.resume(Set.of(FIRST));
        assertThat(nextPoll(reader)).isEqualTo("busy");
        return reader;
    }

    private KafkaReader openAndRead() {
        KafkaReader reader = open();
        main.deliver(FIRST, 0, 2);
        assertThat(reader.poll(Duration.ZERO)).hasSize(1);
        return reader;
    }

    private KafkaReader open() {
        Admin unused = Reflection.newProxy(Admin.class, (proxy, method, arguments) -> {
            throw new UnsupportedOperationException(method.getName());
        });
        var consumers = new ReaderConsumers(
                kind -> switch (kind) {
                    case MAIN -> mainOpener.get();
                    case BUSY -> opener.get();
                    case SLOW_LINK -> slowLink;
                },
                true,
                call -> calls.execute(call),
                clock);
        consumers.openNow();
        var reader = new KafkaReader(
                consumers,
                Map.of(),
                new PollLimits(MAX_POLL_RECORDS, Integer.MAX_VALUE, MAX_POLL_RECORDS, Long.MAX_VALUE),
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
        private final Metrics registry = new Metrics();
        private boolean reachesBrokers = true;
        private double requests;
        private double responses;

        NotingConsumer(String name) {
            super("none");
            this.name = name;
            Map<String, String> broker = Map.of("node-id", "node-1");
            registry.addMetric(
                    registry.metricName("request-total", "consumer-node-metrics", broker), (config, now) -> requests);
            registry.addMetric(
                    registry.metricName("response-total", "consumer-node-metrics", broker), (config, now) -> responses);
        }

        @Override
        public synchronized Map<MetricName, ? extends Metric> metrics() {
            return registry.metrics();
        }

        @Override
        public synchronized Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions) {
            if (!reachesBrokers) {
                throw new TimeoutException("no connection");
            }
            return Map.of();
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
