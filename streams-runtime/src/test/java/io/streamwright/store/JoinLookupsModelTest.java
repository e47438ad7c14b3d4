package io.streamwright.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.streamwright.KeyValue;
import io.streamwright.state.Stores;
import io.streamwright.state.WindowStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The lookups of a join, which need no sorted index, agree with a list of rows. */
final class JoinLookupsModelTest {
    private static final String STORE = "join";
    private static final long WINDOW_MS = 2_000;
    private static final long RETENTION_MS = 100_000;

    /** Some are prefixes of others, also when followed by the first bytes of a timestamp. */
    private static final List<String> KEYS = List.of("", "\0", "\0\0", "a", "a\0\0", "b", "c", "d");

    @TempDir
    private Path directory;

    private final List<Runnable> checksOfOpenIterators = new ArrayList<>();
    private List<Row> rows = new ArrayList<>();
    private List<Row> committed = List.of();
    private long newestMs;

    private record Row(String key, long timeMs, long value) {}

    /** With a burst, one key has more rows in a window than the hash index serves. */
    @ParameterizedTest(name = "seed={0}, memory={1}, burst={2}")
    @CsvSource({"1, 10000000, 10", "2, 30000, 10", "3, 10000000, 1500", "4, 200000, 1500"})
    void rowsInDisorder_areFoundInTheOrderOfTime(int seed, long memoryBytes, int burst) {
        Random random = new Random(seed);
        try (TaskStores stores = new TaskSetup(directory)
                .memoryMaxBytes(memoryBytes)
                .logged(Stores.windowStoreBuilder(
                        Stores.persistentWindowStore(
                                STORE, Duration.ofMillis(RETENTION_MS), Duration.ofMillis(WINDOW_MS), true),
                        Serdes.String(),
                        Serdes.Long()))
                .open()) {
            WindowStore<String, Long> store = TaskSetup.store(stores, STORE);
            assertThat(((TypedWindows<?, ?>) store).keySpanMs())
                    .as("the span that is hashed")
                    .isEqualTo(WINDOW_MS + 1);
            for (int transaction = 0; transaction < 40; transaction++) {
                join(store, random, transaction % 15 == 5 ? burst : 1);
                Map<TopicPartition, Long> offsets = TaskSetup.write(stores);
                stores.seal();
                List<Row> sealed = List.copyOf(rows);
                join(store, random, 1);
                if (random.nextInt(5) == 0) {
                    stores.rollback();
                    rows = new ArrayList<>(committed);
                    newestMs = rows.stream().mapToLong(Row::timeMs).reduce(0, Math::max);
                } else {
                    stores.commit(offsets);
                    committed = sealed;
                }
            }
            finishIterators();
        }
    }

    private void join(WindowStore<String, Long> store, Random random, int burst) {
        for (int record = 0; record < 40; record++) {
            String key = KEYS.get(random.nextInt(KEYS.size()));
            long timeMs = Math.max(0, newestMs + 1_500 - random.nextInt(random.nextInt(10) == 0 ? 30_000 : 5_000));
            for (int row = 0; row < (record == 0 ? burst : 1); row++) {
                var added = new Row(key, timeMs + random.nextInt(50), random.nextLong());
                store.put(key, added.value, added.timeMs);
                rows.add(added);
                newestMs = Math.max(newestMs, added.timeMs);
            }
            lookUp(store, random.nextBoolean() ? key : "a", timeMs - random.nextInt(3_000), random.nextBoolean());
            if (random.nextInt(4) == 0) {
                finishIterators();
            }
        }
    }

    private void lookUp(WindowStore<String, Long> store, String key, long fromMs, boolean forward) {
        long toMs = fromMs + WINDOW_MS;
        List<KeyValue<Long, Long>> expected = rows.stream()
                .filter(row -> row.key.equals(key) && fromMs <= row.timeMs && row.timeMs <= toMs)
                .sorted(Comparator.comparingLong(Row::timeMs))
                .map(row -> KeyValue.pair(row.timeMs, row.value))
                .toList();
        var found = forward ? store.fetch(key, fromMs, toMs) : store.backwardFetch(key, fromMs, toMs);
        checksOfOpenIterators.add(() -> {
            try (found) {
                assertThat(Lists.newArrayList(found)).isEqualTo(forward ? expected : Lists.reverse(expected));
            }
        });
    }

    private void finishIterators() {
        checksOfOpenIterators.forEach(Runnable::run);
        checksOfOpenIterators.clear();
    }
}
