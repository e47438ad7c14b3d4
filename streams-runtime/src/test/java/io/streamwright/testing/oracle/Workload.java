package io.streamwright.testing.oracle;

import io.streamwright.log.KeyPartitioner;
import io.streamwright.testing.oracle.Batch.Event;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Random input, in the order in which it is piped.
 *
 * @param partitions of every topic
 * @param disorderMs how far a record may be behind the earlier ones of its topic
 * @param lags whether topics advance independently; otherwise the bound on disorder also holds across topics
 * @param records all records
 */
record Workload(int partitions, int disorderMs, boolean lags, List<Input> records) {
    static final List<String> STREAMS = List.of("stream0", "stream1");
    static final List<String> TABLES = List.of("table0", "table1");
    static final List<String> KEYS = List.of("a", "b", "c", "d");

    private static final String TICK = "tick";
    private static final long TICK_MS = 10_000_000;

    record Input(String topic, Event event) {
        @Override
        public String toString() {
            return topic + "(" + event.key() + "," + event.value() + ")@" + event.timestamp();
        }
    }

    static Workload draw(Dice dice) {
        int disorderMs = dice.pick(List.of(0, 0, 2, 7));
        List<String> keys = KEYS.subList(0, dice.between(1, KEYS.size()));
        List<Input> records = new ArrayList<>();
        long timeMs = 100;
        for (int count = dice.between(10, 50); count > 0; count--) {
            timeMs += dice.oneIn(30) ? 100_000 : dice.between(0, 2); // a jump drops whole segments of window stores
            boolean isRow = dice.oneIn(3);
            Long value = isRow && dice.oneIn(3) ? null : Long.valueOf(dice.between(1, 9));
            records.add(new Input(
                    dice.pick(isRow ? TABLES : STREAMS),
                    new Event(dice.pick(keys), value, timeMs - dice.between(0, disorderMs))));
        }
        boolean lags = dice.oneIn(3);
        if (lags) {
            String lagging = dice.pick(STREAMS);
            records.subList(dice.between(0, 9), records.size())
                    .sort(Comparator.comparing(input -> input.topic.equals(lagging)));
        }
        return new Workload(dice.between(1, 3), disorderMs, lags, records);
    }

    List<Event> of(String topic) {
        return records.stream()
                .filter(input -> input.topic.equals(topic))
                .map(Input::event)
                .toList();
    }

    /** Returns a record for each partition that closes all earlier windows. Ticks pass every operator, and are not compared. */
    List<Event> ticks(int number) {
        Map<Integer, Event> byPartition = new TreeMap<>();
        for (int index = 0; byPartition.size() < partitions; index++) {
            String key = TICK + number + "-" + index;
            byPartition.put(
                    KeyPartitioner.partition(key.getBytes(StandardCharsets.UTF_8), partitions),
                    new Event(key, 1L, number * TICK_MS));
        }
        return List.copyOf(byPartition.values());
    }

    static boolean isTick(String key) {
        return key.startsWith(TICK);
    }
}
