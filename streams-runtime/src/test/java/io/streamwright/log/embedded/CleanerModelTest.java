package io.streamwright.log.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.embedded.storage.FaultyLogStorage;
import io.streamwright.testing.LongRuns;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares a cleaned partition with the list of all committed records, under random operations. After each run of the
 * cleaner, a crash at each of its writes is checked too.
 */
final class CleanerModelTest extends CleanerFixture {
    private static final long RETENTION_MS = 20_000;

    private final NavigableMap<Long, String> history = new TreeMap<>();
    private final Map<Long, Long> appendedAtMs = new HashMap<>();
    private Random random;
    private String policy;
    private long trimmedOffset;

    static IntStream seeds() {
        return LongRuns.seeds(9, 1_000).mapToInt(Math::toIntExact);
    }

    @ParameterizedTest(name = "seed={0}")
    @MethodSource("seeds")
    void anyHistory_losesOnlyWhatThePolicyAllows(int seed) {
        random = new Random(seed);
        policy = List.of("compact", "compact,delete", "delete").get(seed % 3);
        createEmpty();
        for (int step = 0; step < 80; step++) {
            clock.advance(Duration.ofMillis(random.nextInt(1_500)));
            switch (random.nextInt(20)) {
                case 0, 1, 2 -> cleanAndCrashAtEveryWrite();
                case 3, 4 -> cleanWithin(key());
                case 5 -> cleanWithAFailedWrite();
                case 6 -> cleanWithATrimInBetween();
                case 7 -> recreateSometimes();
                case 8, 9 -> cleaner.step();
                default -> commitSome();
            }
            check();
        }

        IntStream.range(0, 60).forEach(any -> cleanAfter(RETENTION_MS));

        check();
        assertThat(read().values())
                .noneMatch(record -> record.endsWith("=") || policy.contains("delete"))
                .map(record -> record.charAt(0))
                .doesNotHaveDuplicates();
    }

    private void createEmpty() {
        create("delete.retention.ms=3000 retention.ms=" + RETENTION_MS + " cleanup.policy=" + policy);
        history.clear();
        trimmedOffset = 0;
    }

    private void recreateSometimes() {
        if (random.nextInt(4) == 0) {
            leaveOpen(key());
            log.topics().delete(partition.topic());
            open(storage.afterCrash(0));
            createEmpty();
        }
    }

    private String key() {
        return Character.toString('a' + random.nextInt(12));
    }

    private void commitSome() {
        String[] records = Stream.generate(() -> key() + "=" + (random.nextInt(4) == 0 ? "" : random.nextInt()))
                .limit(1 + random.nextInt(5))
                .toArray(String[]::new);
        long offset = commit(0, records) - records.length;
        for (String record : records) {
            committed(offset++, record);
        }
    }

    private void committed(long offset, String record) {
        history.put(offset, record);
        appendedAtMs.put(offset, clock.nowMs());
    }

    private void cleanWithin(String keyOfOpenTransaction) {
        long firstOffset = offset(log.topics()::endOffsets);
        TransactionalWriter open = leaveOpen(keyOfOpenTransaction);
        commitSome();
        cleaner.step();
        check();
        if (random.nextBoolean()) {
            open.abort().join();
        } else {
            committed(firstOffset, keyOfOpenTransaction + "=big");
            committed(open.commit().join().nextOffsets().get(partition) - 1, keyOfOpenTransaction + "=big");
        }
    }

    private void cleanAndCrashAtEveryWrite() {
        cleaner.step();
        FaultyLogStorage crashed = storage;
        for (int kept = 0; kept <= crashed.unsyncedWrites(); kept++) {
            open(crashed.afterCrash(kept));
            check();
        }
        open(crashed.afterCrash(random.nextInt(crashed.unsyncedWrites() + 1)));
    }

    private void cleanWithAFailedWrite() {
        storage.afterNextWrite(() -> storage.failNextWrite(
                random.nextBoolean()
                        ? FaultyLogStorage.Failure.NOTHING_WRITTEN
                        : FaultyLogStorage.Failure.RESPONSE_LOST));
        cleaner.step();
        storage.afterNextWrite(() -> {});
        storage.failNextWrite(null);
        writer("recovers");
    }

    /** Trims after the cleaner has prepared a step, and before the loop sees it. */
    private void cleanWithATrimInBetween() {
        trimmedOffset = Math.max(trimmedOffset, random.nextLong(offset(log.topics()::endOffsets) + 1));
        beforeCleanerRequest = () -> log.topics().deleteRecordsBefore(Map.of(partition, trimmedOffset));
        cleaner.step();
        beforeCleanerRequest = () -> {};
    }

    private void check() {
        long startOffset = offset(log.topics()::startOffsets);
        long stableOffset = offset(log.topics()::stableOffsets);
        NavigableMap<Long, String> found = read();
        assertThat(found.entrySet()).allMatch(history.entrySet()::contains);
        assertThat(history.headMap(startOffset).keySet())
                .allMatch(offset -> offset < trimmedOffset
                        || (policy.contains("delete") && clock.nowMs() - appendedAtMs.get(offset) >= RETENTION_MS));
        SortedMap<Long, String> retained = history.subMap(startOffset, stableOffset);
        if (policy.equals("delete")) {
            assertThat(found).isEqualTo(retained);
        }
        assertThat(table(found.values())).isEqualTo(table(retained.values()));
        long resumeOffset = Math.max(startOffset, offset(log.topics()::tombstoneHorizons));
        assertThat(table(Iterables.concat(
                        history.subMap(startOffset, resumeOffset).values(),
                        found.tailMap(resumeOffset).values())))
                .as("a store that resumes at the horizon")
                .isEqualTo(table(retained.values()));
    }

    private static Map<Character, String> table(Iterable<String> records) {
        Map<Character, String> rows = new TreeMap<>();
        records.forEach(record -> rows.put(record.charAt(0), record));
        rows.values().removeIf(record -> record.endsWith("="));
        return rows;
    }
}
