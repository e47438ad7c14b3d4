package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.log.LogRecord;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterLoad;
import io.streamwright.log.client.WriterOptions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnstableOffsetCommitException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;

/** A commit that completes before its markers are written is still seen by everything that depends on it. */
@Timeout(120)
@Tag("broker")
final class DeferredVisibilityTest {
    // Many markers and repetitions make it likely that a missing wait is noticed.
    private static final int PARTITIONS = 32;
    private static final int ROUNDS = 15;

    private final EngineLog log = open();
    private String name;
    private List<TopicPartition> partitions;

    @BeforeEach
    void createTopic(TestInfo test) {
        name = test.getTestMethod().orElseThrow().getName();
        log.topics().create(new TopicSpec(name, PARTITIONS, Map.of()));
        partitions = IntStream.range(0, PARTITIONS)
                .mapToObj(number -> new TopicPartition(name, number))
                .toList();
    }

    @AfterEach
    void close() {
        log.close();
    }

    /** Standbys and {@code awaitCaughtUp} depend on this. */
    @Test
    void stableOffsetsOfTheSameClient_includeTheCommit() {
        TransactionalWriter writer = writer(log);
        for (int round = 1; round <= ROUNDS; round++) {
            fill(writer).commit().join();
            assertStable(round);
        }
    }

    /** Restoring a task on another instance depends on this. */
    @Test
    void nextOwnerOfTheId_seesTheCommit() {
        try (EngineLog former = open()) {
            for (int round = 1; round <= 3; round++) {
                fill(writer(former)).commit().join();
                writer(log).close();
                assertStable(round);
            }
        }
    }

    /** Purging a repartition topic depends on this: nobody may resume at an older offset. */
    @Test
    void committedOffsets_areNeverOlderThanTheCommit() {
        try (EngineLog owner = open()) {
            TransactionalWriter writer = writer(owner);
            GroupMembership member = owner.join(name);
            for (int round = 1; round <= ROUNDS; round++) {
                Map<TopicPartition, OffsetAndMetadata> offsets =
                        Map.of(partitions.get(0), new OffsetAndMetadata(round));
                fill(writer).addOffsets(offsets, member);
                writer.commit().join();
                assertThat(await().pollDelay(Duration.ZERO)
                                .ignoreException(UnstableOffsetCommitException.class)
                                .until(() -> log.topics().committedOffsets(name, offsets.keySet()), any -> true))
                        .isEqualTo(offsets);
            }
        }
    }

    @Test
    void closedClient_leavesItsCommitsVisible() {
        try (EngineLog former = open()) {
            fill(writer(former)).commit().join();
        }
        assertStable(1);
    }

    private static EngineLog open() {
        return LogProviders.open(KafkaBroker.shared().address(), Map.of());
    }

    private TransactionalWriter writer(EngineLog client) {
        return client.openWriter(new WriterOptions(
                name,
                Duration.ofMinutes(1),
                Duration.ofSeconds(30),
                WriterLoad.UNKNOWN,
                WriterOptions.Completion.DECIDED));
    }

    private TransactionalWriter fill(TransactionalWriter writer) {
        writer.begin();
        partitions.forEach(partition -> writer.append(partition, 1, null, null, LogRecord.NO_HEADERS));
        return writer;
    }

    /** Each transaction takes two offsets of a partition: its record and its marker. */
    private void assertStable(int transactions) {
        assertThat(log.topics().stableOffsets(partitions).values()).containsOnly(2L * transactions);
    }
}
