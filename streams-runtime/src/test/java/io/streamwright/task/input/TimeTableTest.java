package io.streamwright.task.input;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.streamwright.task.input.TimeTable.Column;
import io.streamwright.task.input.TimeTable.Rounding;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.streams.processor.internals.TopicPartitionMetadata;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The compact form of offset metadata fits its limit, and errs only in the safe direction. */
class TimeTableTest {
    private static final long NOW_MS = 1_700_000_000_000L;

    @ParameterizedTest
    @ValueSource(ints = {1, 20, 200, 1_000})
    void anyValues_fit_andAreRoundedInTheirDirection(int rows) {
        var random = new Random(rows);
        Map<String, Long> values = new HashMap<>();
        for (String name : Iterables.concat(names("down", rows), names("up", rows))) {
            switch (random.nextInt(20)) {
                case 0 -> values.put(name, OffsetValues.NONE);
                case 1 -> values.put(name, Long.MAX_VALUE);
                case 2 -> values.put(name, -random.nextLong(1_000));
                case 3 -> values.remove(name);
                default -> values.put(name, NOW_MS - random.nextLong(1_000_000));
            }
        }

        String metadata = compact(table(rows), values, Map.of(), new OffsetValues());

        assertThat(metadata).hasSizeLessThan(1_000);
        OffsetValues read = read(table(rows), metadata);
        for (String name : Iterables.concat(names("down", rows), names("up", rows))) {
            Long value = values.get(name);
            if (value == null || rows <= 20) {
                assertThat(read.find(name)).isEqualTo(value);
            } else if (name.startsWith("down")) {
                assertThat(read.find(name)).isLessThanOrEqualTo(value);
            } else {
                assertThat(read.find(name)).isGreaterThanOrEqualTo(value);
            }
        }
    }

    @Test
    void stoppedBranchAndAbsurdTimestamp_doNotHoldTheOthersBack() {
        var random = new Random(0);
        Map<String, Long> values = new HashMap<>();
        Iterables.concat(names("down", 200), names("up", 200))
                .forEach(name -> values.put(name, NOW_MS - random.nextLong(1_000)));
        values.put("down0", 0L);
        values.put("down1", NOW_MS * 1_000);

        OffsetValues read = read(table(200), compact(table(200), values, Map.of(), new OffsetValues()));

        values.forEach((name, value) -> assertThat(read.get(name)).isBetween(value - 50, value + 50));
    }

    @Test
    void tableOfAnotherTopology_yieldsNoValues() {
        OffsetValues read = read(table(3), compact(table(2), Map.of("down0", NOW_MS), Map.of(), new OffsetValues()));

        assertThat(read.find("down0")).isNull();
        assertThat(read.get("other")).isEqualTo(7);
    }

    @ParameterizedTest
    @CsvSource({"10, 10", "200, 0"})
    void closingsAndDueTimes_areKeptWhileTheyFit_andKafkaStreamsReadsTheClosings(int stores, int kept) {
        Map<String, Long> closings = Maps.toMap(names("store", stores), store -> NOW_MS);
        var dueTimes = new OffsetValues();
        names("due", 64).forEach(name -> dueTimes.put(name, NOW_MS));

        String metadata = compact(table(200), Map.of("down0", NOW_MS), closings, dueTimes);

        assertThat(metadata).hasSizeLessThan(1_000);
        OffsetValues read = read(table(200), metadata);
        assertThat(names("due", 64))
                .filteredOn(name -> read.get(name) == NOW_MS)
                .hasSizeGreaterThan(20);
        var theirs = TopicPartitionMetadata.decode(metadata);
        assertThat(theirs.partitionTime()).isEqualTo(NOW_MS);
        assertThat(closings.keySet())
                .filteredOn(store -> theirs.processorMetadata().get(store) != null)
                .hasSize(kept);
    }

    private static List<String> names(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(row -> prefix + row).toList();
    }

    private static TimeTable table(int rows) {
        return new TimeTable(
                List.of(new Column(names("down", rows), Rounding.DOWN), new Column(names("up", rows), Rounding.UP)));
    }

    private static String compact(
            TimeTable table, Map<String, Long> values, Map<String, Long> closings, OffsetValues dueTimes) {
        var saved = new OffsetValues();
        saved.put("other", 7);
        values.forEach(saved::put);
        return CommittedTime.compact(NOW_MS, closings, saved, table, dueTimes, CommittedTime.SAFE_LENGTH)
                .encode();
    }

    private static OffsetValues read(TimeTable table, String metadata) {
        OffsetValues saved = CommittedTime.decode(metadata).saved();
        table.unpack(saved);
        return saved;
    }
}
