package io.streamwright.testing.oracle;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Longs;
import io.streamwright.KeyValue;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KGroupedStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.Violation;
import io.streamwright.testing.oracle.Batch.Event;
import io.streamwright.testing.oracle.Batch.RowKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** A table of sums, and one of final windows, with outputs of their own. A bug gives them wrong, missing and surplus rows. */
final class MendedSums {
    static final String CORRECTED = "corrected tables equal the batch computation of the new logic";

    private static final String SUMS = "sums";
    private static final String WINDOWS = "window-sums";
    private static final int PARTITIONS = 2;
    private static final int WINDOW_MS = 5;

    final boolean hasBug;

    private final Draft draft;
    private final Map<String, Map<RowKey, Long>> expected = new HashMap<>();

    MendedSums(Draft draft, RandomStreams.Node from, boolean hasBug) {
        this.draft = draft;
        this.hasBug = hasBug;
        draft.note("sums and final windows of " + from.name() + ", bug=" + hasBug);
        KGroupedStream<String, Long> grouped = from.stream()
                .map((key, value) -> hasBug && !Workload.isTick(key) ? spoil(key, value) : KeyValue.pair(key, value))
                .groupByKey(Grouped.with(draft.strings(), draft.longs()));
        write(SUMS, grouped.reduce(Long::sum), Batch.sum(from.expected(), event -> Stream.of(new RowKey(event.key()))));
        Lineage lineage = from.lineage().rekeyed();
        if (draft.isOnTime(lineage)) {
            draft.addWindow(lineage);
            draft.addDelay();
            write(
                    WINDOWS,
                    grouped.windowedBy(TimeWindows.ofSizeAndGrace(
                                    Duration.ofMillis(WINDOW_MS),
                                    Duration.ofMillis(draft.workload().disorderMs())))
                            .reduce(Long::sum)
                            .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded())),
                    Batch.sum(from.expected(), event -> Batch.hoppingWindows(event, WINDOW_MS, WINDOW_MS)));
        }
    }

    private static KeyValue<String, Long> spoil(String key, long value) {
        return KeyValue.pair(key.equals("b") || value % 5 == 0 ? "z" : key, value % 3 == 0 ? 2 * value : value);
    }

    private void write(String output, KTable<?, Long> table, Map<RowKey, Long> rows) {
        table.toStream((key, sum) -> RandomTables.keyOf(key).toString())
                .filterNot((key, sum) -> Workload.isTick(key))
                .to(output, Produced.with(draft.strings(), draft.longs()));
        expected.put(output, rows);
    }

    Set<String> outputs() {
        return expected.keySet();
    }

    void createOutputs(SimulatedApp app) {
        outputs().forEach(output -> app.createTopic(output, PARTITIONS));
    }

    /** Reads each partition as a table of its own, so that a correction in another partition does not count. */
    void checkEnd(SimulatedApp app) {
        expected.forEach((output, rows) -> {
            List<String> actual = IntStream.range(0, PARTITIONS)
                    .boxed()
                    .flatMap(number -> describe(rowsIn(app, new TopicPartition(output, number))))
                    .toList();
            RandomTopology.difference(actual, describe(rows).toList()).ifPresent(difference -> {
                throw new Violation(CORRECTED, output + difference);
            });
        });
    }

    private static Map<RowKey, Long> rowsIn(SimulatedApp app, TopicPartition output) {
        return Batch.latest(app.cluster().partition(output).read(0, Integer.MAX_VALUE).records().stream()
                .map(record -> new Event(
                        new String(record.key(), UTF_8),
                        record.value() == null ? null : Longs.fromByteArray(record.value()),
                        record.timestamp()))
                .toList());
    }

    private static Stream<String> describe(Map<RowKey, Long> rows) {
        return rows.entrySet().stream().map(Object::toString);
    }
}
