package io.streamwright.log;

import static io.streamwright.log.LogContractSteps.append;
import static io.streamwright.log.LogContractSteps.commit;
import static io.streamwright.log.LogContractSteps.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.TransactionalWriter;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.junit.jupiter.api.Test;

/** The contract of topics, including durability across a reopen. */
interface TopicContract extends LogContractSteps {
    // ---- topics

    @Test
    default void topic_isDescribedAsCreated() {
        log().topics().create(new TopicSpec("other", 5, Map.of("cleanup.policy", "compact")));
        assertThat(log().topics().describe("other"))
                .hasValue(new TopicSpec("other", 5, Map.of("cleanup.policy", "compact")));
        assertThat(log().topics().describe("nowhere")).isEmpty();
        assertThat(log().topics().names()).contains("words", "other");
    }

    @Test
    default void secondCreation_isRefused() {
        assertThatThrownBy(() -> log().topics().create(new TopicSpec("words", 9, Map.of())))
                .isInstanceOf(TopicExistsException.class)
                .hasMessageContaining("words");
        assertThat(log().topics().describe("words").orElseThrow().partitions()).isEqualTo(2);
    }

    @Test
    default void createIfMissing_leavesAnExistingTopicUnchanged() {
        assertThat(log().topics().createIfMissing(new TopicSpec("other", 1, Map.of())))
                .isTrue();
        assertThat(log().topics().createIfMissing(new TopicSpec("other", 9, Map.of())))
                .isFalse();
        assertThat(log().topics().describe("other").orElseThrow().partitions()).isEqualTo(1);
    }

    @Test
    default void alteredSettings_areValidatedAndDescribed() {
        log().topics().create(new TopicSpec("other", 1, Map.of("retention.ms", "5", "segment.ms", "6")));

        log().topics().alterConfig("other", Map.of("retention.bytes", "7"), Set.of("retention.ms"));

        assertThatThrownBy(() -> log().topics().alterConfig("other", Map.of("retention.ms", "soon"), Set.of()))
                .isInstanceOf(InvalidConfigurationException.class);
        assertThatThrownBy(() -> log().topics().alterConfig("nowhere", Map.of(), Set.of()))
                .isInstanceOf(UnknownTopicOrPartitionException.class);
        assertThat(log().topics().describe("other").orElseThrow().config())
                .isEqualTo(Map.of("segment.ms", "6", "retention.bytes", "7"));
    }

    @Test
    default void openTransaction_isListedWithItsPartitions() {
        TransactionalWriter writer = writer("w");
        writer.begin();
        appendSeveralBatches(writer, P0);

        assertThat(log().topics().transactions())
                .filteredOn(listed -> listed.transactionalId().equals("w"))
                .singleElement()
                .satisfies(listed -> {
                    assertThat(listed.state()).isEqualTo("Ongoing");
                    assertThat(listed.startTimeMs()).isPresent();
                    assertThat(listed.partitions()).containsExactly(P0);
                });
        commit(writer);
    }

    @Test
    default void illegalTopicNames_areRefused() {
        for (String name : List.of("", ".", "..", "a b", "ä", "x".repeat(250))) {
            assertThatThrownBy(() -> log().topics().create(new TopicSpec(name, 1, Map.of())))
                    .isInstanceOf(InvalidTopicException.class);
        }
    }

    @Test
    default void boundsOfUnknownPartitions_areRefused() {
        assertThatThrownBy(() -> log().topics().stableOffsets(Set.of(new TopicPartition("words", 2))))
                .isInstanceOf(UnknownTopicOrPartitionException.class)
                .hasMessageContaining("words-2");
    }

    @Test
    default void offsetOfATime_isThatOfTheFirstRecordFromThenOn_orBehindAll() {
        // given
        TransactionalWriter writer = writer("w");
        writer.begin();
        for (long timestamp : List.of(10L, 20L, 15L)) {
            writer.append(P0, timestamp, null, LogContractSteps.bytes("a"), LogRecord.NO_HEADERS);
        }
        commit(writer);
        Set<TopicPartition> both = Set.of(P0, P1);
        // then
        assertThat(log().topics().offsetsAt(both, 0)).isEqualTo(Map.of(P0, 0L, P1, 0L));
        assertThat(log().topics().offsetsAt(both, 11)).isEqualTo(Map.of(P0, 1L, P1, 0L));
        assertThat(log().topics().offsetsAt(both, 21).get(P0))
                .as("behind the last record, whether before its marker or behind it")
                .isBetween(3L, 4L);
    }

    @Test
    default void deletedRecords_areOutOfRange_andTheOthersStay() {
        // given
        commitValues("w", P0, "a", "b");
        commitValues("w", P0, "c");
        LogReader reader = reader(P0);
        // when
        log().topics().deleteRecordsBefore(Map.of(P0, 3L));
        // then
        assertThat(log().topics().startOffsets(Set.of(P0))).containsEntry(P0, 3L);
        assertThatThrownBy(() -> reader.poll(LONG)).isInstanceOf(OffsetOutOfRangeException.class);
        assertThat(committedValues(P0)).containsExactly("c");
        log().topics().deleteRecordsBefore(Map.of(P0, 1L));
        assertThat(log().topics().startOffsets(Set.of(P0))).containsEntry(P0, 3L);
    }

    // ---- reopening

    @Test
    default void everythingCommitted_isThereAfterReopening() {
        // given
        GroupMembership member = log().join("app");
        TransactionalWriter writer = writer("w");
        writer.begin();
        append(writer, P0, "a", "b");
        writer.addOffsets(Map.of(P1, new OffsetAndMetadata(7, "m")), member);
        commit(writer);
        writer.begin();
        append(writer, P0, "aborted");
        get(writer.abort());
        writer.begin();
        append(writer, P0, "c");
        commit(writer);
        log().topics().deleteRecordsBefore(Map.of(P0, 1L));
        // when
        reopen();
        // then
        assertThat(committedValues(P0)).containsExactly("b", "c");
        assertThat(log().topics().committedOffsets("app", Set.of(P1)))
                .containsOnly(Map.entry(P1, new OffsetAndMetadata(7, "m")));
        assertThat(log().topics().describe("words")).hasValue(new TopicSpec("words", 2, Map.of()));
        assertThat(log().join("app").generation()).isGreaterThan(member.generation());
    }

    @Test
    default void transactionThatWasOpenWhenTheLogClosed_isEndedByItsIdsNextOwner() {
        // given
        TransactionalWriter writer = writer("w");
        writer.begin();
        appendSeveralBatches(writer, P0);
        commitValues("other", P0, "other");
        // when
        reopen();
        assertThat(log().topics().stableOffsets(Set.of(P0))).containsEntry(P0, 0L);
        writer("w");
        // then
        assertThat(committedValues(P0)).containsExactly("other");
    }
}
