package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Maps;
import com.google.common.reflect.Reflection;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.loop.Clock;
import io.streamwright.loop.ManualClock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.DescribeTopicsResult;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Topics that are deleted while they are read. */
@Tag("broker")
final class DeletedTopicsTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final List<String> TOPICS = List.of("deleted-a", "deleted-b", "deleted-not");

    /** Moves on by a minute each time it is asked. Thread-safe: an atomic. */
    private record FastClock(AtomicLong minutes) implements Clock {
        @Override
        public long nowMs() {
            return Duration.ofMinutes(minutes.incrementAndGet()).toMillis();
        }

        @Override
        public long nanoTime() {
            return Duration.ofMinutes(minutes.incrementAndGet()).toNanos();
        }
    }

    @Test
    void recreatedTopic_isRejectedUntilItsPositionIsGivenUp() {
        String address = KafkaBroker.shared().address();
        var topic = new TopicSpec("deleted-and-recreated", 1, Map.of());
        Map<TopicPartition, Long> positions = Map.of(new TopicPartition(topic.name(), 0), 3L);
        try (EngineLog log = LogProviders.open(address, Map.of());
                Admin admin = Admin.create(Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, address))) {
            var clock = new FastClock(new AtomicLong());
            var deleted = new DeletedTopics(admin, clock, true);
            log.topics().create(topic);
            checkSeveralTimes(deleted, positions, clock);

            log.topics().delete(topic.name());
            log.topics().create(topic);

            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThatThrownBy(() -> deleted.check(positions))
                            .hasMessageContaining("was deleted and recreated while"));
            assertThatThrownBy(() -> deleted.check(positions)).hasMessageContaining("was deleted and recreated while");
            deleted.forget(positions.keySet());
            checkSeveralTimes(deleted, positions, clock);
        }
    }

    @Test
    void positionsThatDoNotMove_areCheckedLessOften() {
        var clock = new ManualClock();
        var requests = new AtomicLong();
        Admin admin = Reflection.newProxy(Admin.class, (proxy, method, arguments) -> {
            requests.incrementAndGet();
            return new DescribeTopicsResult(null, Map.of()) {};
        });
        var deleted = new DeletedTopics(admin, clock, false);
        var partition = new TopicPartition("input", 0);
        LongConsumer checkAfterSixSeconds = position -> {
            clock.advanceMs(6_000);
            deleted.check(Map.of(partition, position));
        };

        LongStream.of(1, 2, 2, 2, 2, 2, 2).forEach(checkAfterSixSeconds);
        assertThat(requests).hasValue(2);
        LongStream.of(2, 3).forEach(checkAfterSixSeconds);
        assertThat(requests).hasValue(4);
    }

    /** The clock is read at most twice per request, and never while one is pending. */
    private static void checkSeveralTimes(DeletedTopics deleted, Map<TopicPartition, Long> positions, FastClock clock) {
        long end = clock.minutes().get() + 8;
        await().atMost(LIMIT).until(() -> {
            deleted.check(positions);
            return clock.minutes().get() >= end;
        });
    }

    @Test
    void allThatWereDeleted_areNamed() throws Exception {
        Map<String, Object> config = Map.of(
                AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, KafkaBroker.shared().address());
        try (Admin admin = Admin.create(config)) {
            Stream<NewTopic> created = TOPICS.stream().map(name -> new NewTopic(name, 1, (short) 1));
            admin.createTopics(created.toList()).all().get();
            admin.deleteTopics(TOPICS.subList(0, 2)).all().get();
            DeletedTopics deleted = new DeletedTopics(admin, new FastClock(new AtomicLong()), true);
            Set<TopicPartition> read = Set.of(
                    new TopicPartition("deleted-a", 0),
                    new TopicPartition("deleted-b", 0),
                    new TopicPartition("deleted-not", 0));

            // brokers hear of new and deleted topics a little later than the controller
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(catchThrowableOfType(
                                    UnknownTopicOrPartitionException.class,
                                    () -> deleted.check(Maps.toMap(read, partition -> 0L))))
                            .hasMessageContaining("deleted: deleted-a, deleted-b;"));
        }
    }
}
