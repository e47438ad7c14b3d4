package io.streamwright.log.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.ReaderOptions;
import io.streamwright.log.embedded.coordinator.CoordinatorRecord.IdUpdated;
import io.streamwright.log.embedded.coordinator.CoordinatorRecordCodec;
import io.streamwright.log.embedded.coordinator.TransactionState;
import io.streamwright.log.embedded.storage.FlushMode;
import io.streamwright.log.embedded.storage.LogStorage;
import io.streamwright.log.embedded.storage.RocksLogStorage;
import io.streamwright.log.embedded.storage.StateTable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A log with many transactional ids, in any state, reopens quickly after a crash. */
@Tag("slow")
final class ManyTransactionalIdsTest {
    private static final int IDS = 10_000;
    /** A write for each id would take minutes on a disk that syncs. */
    private static final int MAX_WRITES = 5;

    private static final List<TransactionState> STATES = Arrays.stream(TransactionState.values())
            .filter(state -> state != TransactionState.DEAD)
            .toList();
    private static final Set<TransactionState> COMMITTED =
            EnumSet.of(TransactionState.PREPARE_COMMIT, TransactionState.COMPLETE_COMMIT);

    @TempDir
    private Path temporary;

    @Test
    void tenThousandIdsInEveryState_areRecoveredInAFewWrites() throws Exception {
        assertThatRecoveryIsQuick(16, id -> STATES.get(id % STATES.size()));
    }

    @Test
    void tenThousandAbortsInOnePartition_areRecoveredInAFewWrites() throws Exception {
        assertThatRecoveryIsQuick(1, id -> TransactionState.PREPARE_ABORT);
    }

    private void assertThatRecoveryIsQuick(int partitions, IntFunction<TransactionState> stateOf) throws Exception {
        // given
        Path dead = temporary.resolve("dead");
        try (RocksLogStorage storage = RocksLogStorage.open(dead, FlushMode.OS)) {
            DeadLog.write(storage, partitions, IDS, stateOf);
        }
        FakeClock clock = new FakeClock();
        RocksLogStorage storage = RocksLogStorage.open(dead, FlushMode.SYNC);
        AtomicInteger writes = new AtomicInteger();
        LogStorage counted = Reflection.newProxy(LogStorage.class, (proxy, method, arguments) -> {
            if (method.getName().equals("write")) {
                writes.incrementAndGet();
            }
            return method.invoke(storage, arguments);
        });
        // when
        try (EmbeddedLog log = EmbeddedLog.byHand(counted, EmbeddedLogSettings.DEFAULT, clock)) {
            // then
            assertThat(writes.get()).isBetween(1, MAX_WRITES);
            assertThat(storedStates(storage)).isEqualTo(recovered(stateOf));
            clock.advance(DeadLog.TIMEOUT);
            log.step();
            checkContents(log.client(), partitions, stateOf);
        }
    }

    private static Map<TransactionState, Long> storedStates(RocksLogStorage storage) {
        Map<TransactionState, Long> counts = new EnumMap<>(TransactionState.class);
        storage.forEach(StateTable.TRANSACTIONS, (key, value) -> {
            if (CoordinatorRecordCodec.decode(value) instanceof IdUpdated updated) {
                counts.merge(updated.metadata().state(), 1L, Long::sum);
            }
        });
        return counts;
    }

    /** Returns how many ids are in each state when everything is completed that was decided. */
    private static Map<TransactionState, Long> recovered(IntFunction<TransactionState> stateOf) {
        return IntStream.range(0, IDS)
                .mapToObj(stateOf)
                .map(state -> switch (state) {
                    case PREPARE_COMMIT -> TransactionState.COMPLETE_COMMIT;
                    case PREPARE_ABORT -> TransactionState.COMPLETE_ABORT;
                    case EMPTY, ONGOING, COMPLETE_COMMIT, COMPLETE_ABORT, DEAD -> state;
                })
                .collect(Collectors.groupingBy(state -> state, Collectors.counting()));
    }

    /** Checks that readers and the group see the committed data, and that no open transaction blocks them. */
    private static void checkContents(EngineLog log, int partitions, IntFunction<TransactionState> stateOf) {
        List<Integer> committed = IntStream.range(0, IDS)
                .filter(id -> COMMITTED.contains(stateOf.apply(id)))
                .boxed()
                .toList();
        for (int number = 0; number < partitions; number++) {
            int partition = number;
            List<Integer> expected = committed.stream()
                    .filter(id -> DeadLog.partitionsOf(id, partitions).contains(partition))
                    .toList();
            assertThat(idsIn(log, new TopicPartition(DeadLog.TOPIC, partition))).isEqualTo(expected);
        }
        Set<TopicPartition> consumed =
                IntStream.range(0, IDS).mapToObj(DeadLog::consumedBy).collect(Collectors.toSet());
        assertThat(log.topics().committedOffsets(DeadLog.GROUP, consumed).keySet())
                .isEqualTo(committed.stream().map(DeadLog::consumedBy).collect(Collectors.toSet()));
    }

    private static List<Integer> idsIn(EngineLog log, TopicPartition partition) {
        List<Integer> ids = new ArrayList<>();
        long end = log.topics().stableOffsets(Set.of(partition)).get(partition);
        try (LogReader reader = log.openReader(ReaderOptions.DEFAULT)) {
            reader.assign(Set.of(partition));
            reader.seek(partition, 0);
            while (reader.position(partition) < end) {
                reader.poll(Duration.ZERO)
                        .forEach(fetched -> fetched.records().forEach(record -> ids.add(DeadLog.idIn(record.value()))));
            }
        }
        return ids;
    }
}
