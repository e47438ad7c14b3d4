package io.streamwright.log.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.log.LogRecord;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.ReaderOptions;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.embedded.execution.StoredTopic;
import io.streamwright.log.embedded.storage.FaultyLogStorage;
import io.streamwright.log.embedded.storage.StateTable;
import io.streamwright.log.embedded.storage.StorageWrite;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of compaction, retention and topic deletion. */
final class LogCleanerTest extends CleanerFixture {
    @Test
    void compaction_keepsTheLatestRecordsWithOffsetsTimestampsAndHeaders() {
        create("cleanup.policy=compact");
        commit(7, "a=1", "=keyless", "b=1", "a=2");
        leaveOpen("b").commit().join();
        List<LogRecord> before = Ledger.read(log, partition);

        cleaner.step();

        assertThat(Ledger.read(log, partition))
                .usingRecursiveFieldByFieldElementComparator()
                .containsExactly(before.get(1), before.get(3), before.get(5));
    }

    @Test
    void manyKeys_eachKeepOneRecord() {
        create("cleanup.policy=compact");
        commit(
                0,
                IntStream.range(0, 4_000)
                        .mapToObj(n -> n % 2_000 + "=" + n / 2_000)
                        .toArray(String[]::new));

        cleaner.step();

        assertThat(read().values()).hasSize(2_000).allMatch(record -> record.endsWith("=1"));
    }

    @Test
    void afterASlowCompaction_smallChangesWaitButLargeOnesDoNot() {
        create("cleanup.policy=compact");
        commit(0, updates("first"));
        beforeCleanerRequest = () -> clock.advance(Duration.ofSeconds(1));
        cleaner.step();
        beforeCleanerRequest = () -> {};

        commit(0, updates("again"));
        cleaner.step();
        assertThat(read()).hasSize(8);

        for (int update = 0; update < 4; update++) {
            commit(0, updates("later"));
        }
        cleaner.step();
        assertThat(read()).hasSize(4);

        commit(0, updates("final"));
        cleanAfter(60_000);
        assertThat(read().values()).hasSize(4).allMatch(record -> record.endsWith("final"));
    }

    private static String[] updates(String value) {
        return IntStream.range(0, 4)
                .mapToObj(key -> key + "=" + value.repeat(100))
                .toArray(String[]::new);
    }

    @Test
    void undecidedTransaction_stopsRetention() {
        create("retention.ms=1 retention.bytes=0");
        commit(0, "a=1");
        TransactionalWriter open = leaveOpen("a");
        commit(0, "b=1");

        cleanAfter(1_000);
        open.commit().join();

        assertThat(read().values()).containsExactly("a=big", "b=1", "a=big");
    }

    @Test
    void tombstone_outlivesItsRetentionAndTheSlowestReader() {
        create("cleanup.policy=compact delete.retention.ms=1000");
        commit(0, "a=1", "a=");
        cleanAfter(5_000);
        cleanAfter(999);
        assertThat(read().values()).containsExactly("a=");
        try (LogReader reader = log.openReader(ReaderOptions.DEFAULT)) {
            reader.assign(Set.of(partition));
            reader.seek(partition, 1);
            cleanAfter(1);
            assertThat(read().values()).containsExactly("a=");
        }

        cleaner.step();

        assertThat(read()).isEmpty();
        assertThat(offset(log.topics()::tombstoneHorizons)).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "min.compaction.lag.ms=1000",
                "segment.bytes=9999 segment.ms=1000",
                "segment.bytes=9999 max.compaction.lag.ms=1000"
            })
    void compaction_waitsForItsTime(String settings) {
        create("cleanup.policy=compact retention.ms=1 " + settings);
        commit(0, "a=1", "a=2");

        cleanAfter(999);
        assertThat(read()).hasSize(2);
        cleanAfter(1);
        assertThat(read().values()).containsExactly("a=2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete", "compact,delete"})
    void retention_countsFromTheAppend_whateverTheTimestamps(String policy) {
        create("retention.ms=1000 cleanup.policy=" + policy);
        commit(Long.MAX_VALUE, "future=1");
        cleanAfter(500);
        commit(0, "ancient=1");
        cleanAfter(499);
        assertThat(read()).hasSize(2);

        cleanAfter(1);
        assertThat(read().values()).containsExactly("ancient=1");
        cleanAfter(500);
        assertThat(read()).isEmpty();
    }

    @Test
    void windowChangelog_expiresOnlyAsEventTimeAdvances() {
        partition = new TopicPartition("app-windows-changelog", 0);
        create("cleanup.policy=compact,delete retention.ms=1000");
        commit(5_000, "open=1");
        cleanAfter(1_000_000);
        assertThat(read()).hasSize(1);

        commit(6_000, "next=1");
        cleanAfter(1_000_000);

        assertThat(read().values()).containsExactly("next=1");
    }

    @Test
    void retentionBySize_keepsAtLeastThatMuch_afterAnUnevenTrim() {
        create("retention.bytes=30000");
        long afterLarge = commit(0, "large=" + "x".repeat(500_000));
        IntStream.range(0, 10).forEach(n -> commit(0, n + "=" + "x".repeat(10_000)));
        log.topics().deleteRecordsBefore(Map.of(partition, afterLarge));

        cleaner.step();

        assertThat(read().values()).map(record -> record.charAt(0)).containsExactly('7', '8', '9');
    }

    @Test
    void settingsOfAnEarlierRelease_deleteNothingUntilConfirmed() {
        StorageWrite old = new StorageWrite();
        old.put(
                StateTable.TOPICS,
                "t",
                new StoredTopic(0, Uuid.ZERO_UUID, new TopicSpec("t", 1, Map.of("retention.ms", "soon")), false)
                        .encode());
        storage.write(old, true);
        open(storage.afterCrash(0));
        commit(0, "a=1");
        assertThatThrownBy(() -> log.topics().confirmConfig("t")).hasMessageContainingAll("retention.ms", "soon");
        log.topics().alterConfig("t", Map.of("retention.ms", "1"), Set.of());
        open(storage.afterCrash(0));
        cleanAfter(1_000);
        assertThat(read()).hasSize(1);
        assertThat(log.topics().unconfirmedConfig("t")).isEqualTo(Map.of("retention.ms", "1"));

        log.topics().confirmConfig("t");
        open(storage.afterCrash(0));
        cleaner.step();

        assertThat(read()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "retention.ms=soon",
                "retention.ms=-2",
                "retention.bytes=1GB",
                "retention.m=1",
                "cleanup.policy=shred",
                "min.cleanable.dirty.ratio=NaN",
                "min.compaction.lag.ms=2 max.compaction.lag.ms=1",
                "compression.type=zip"
            })
    void invalidSetting_isRefusedByName(String settings) {
        assertThatThrownBy(() -> create(settings))
                .isInstanceOf(InvalidConfigurationException.class)
                .hasMessageContainingAll("topic t", settings.substring(0, settings.indexOf('=')));
        assertThat(log.topics().names()).isEmpty();
    }

    @Test
    void alteredSizeLimit_appliesFromTheNextTransaction() {
        create("max.message.bytes=100000");
        TransactionalWriter writer = leaveOpen("a");
        writer.commit().join();

        log.topics().alterConfig("t", Map.of("max.message.bytes", "100"), Set.of());

        writer.begin();
        assertThatThrownBy(() -> writer.append(partition, 0, null, new byte[200], LogRecord.NO_HEADERS))
                .isInstanceOf(RecordTooLargeException.class);
    }

    @Test
    void recreatedTopic_failsItsOldReadersAndWriters() {
        create("cleanup.policy=delete");
        TransactionalWriter open = leaveOpen("a");
        LogReader reader = log.openReader(ReaderOptions.DEFAULT);
        reader.assign(Set.of(partition));
        reader.seek(partition, 0);

        log.topics().delete("t");
        create("cleanup.policy=delete");

        assertThatThrownBy(() -> reader.poll(Duration.ZERO)).isInstanceOf(UnknownTopicOrPartitionException.class);
        assertThatThrownBy(() -> open.commit().join()).hasMessageContaining("topic t was deleted");
        commit(0, "a=1");
        assertThat(read()).containsOnlyKeys(0L);
    }

    @ParameterizedTest
    @EnumSource(FaultyLogStorage.Failure.class)
    void failedDeletion_leavesTheTopicAndItsOffsetsWholeOrGone(FaultyLogStorage.Failure failure) {
        new Ledger(log, Map.of()).commit();
        storage.failNextWrite(failure);

        assertThatThrownBy(() -> log.topics().delete("journal")).isInstanceOf(KafkaStorageException.class);

        int left = failure == FaultyLogStorage.Failure.NOTHING_WRITTEN ? 1 : 0;
        assertThat(log.topics().lastCommittedOffsets("ledger")).hasSize(left);
        assertThat(log.topics().createIfMissing(new TopicSpec("journal", 1, Map.of())))
                .isEqualTo(left == 0);
        assertThat(Ledger.read(log, Ledger.JOURNAL)).hasSize(left);
    }

    @Test
    void memberThatLeavesWhileRecoveryFails_freesItsGroup() {
        GroupMembership member = log.join("app");
        storage.failNextWrite(FaultyLogStorage.Failure.NOTHING_WRITTEN);
        assertThatThrownBy(() -> writer("w")).isInstanceOf(KafkaStorageException.class);
        storage.failNextWrite(FaultyLogStorage.Failure.NOTHING_WRITTEN);

        member.close();

        assertThat(log.join("app").generation()).isGreaterThan(member.generation());
    }
}
