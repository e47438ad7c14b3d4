package io.streamwright.testing.oracle;

import io.streamwright.log.client.KeyPartitioner;
import io.streamwright.testing.oracle.Batch.Event;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Random input, in the order in which it is written.
 *
 * @param partitions of every topic
 * @param disorderMs how far a record may be behind the earlier ones of its topic, apart from the skew
 * @param lags whether topics advance independently; otherwise the bound on disorder also holds across topics
 * @param skewMs by partition, how far the clock of its producer is ahead
 * @param rows the records of {@link #ROWS}, which precede all others
 * @param records all other records
 */
record Workload(
        int partitions, int disorderMs, boolean lags, List<Long> skewMs, List<Input> rows, List<Input> records) {
    static final List<String> STREAMS = List.of("stream0", "stream1");
    static final List<String> TABLES = List.of("table0", "table1");
    static final String ROWS = "rows";
    static final List<String> KEYS = List.of("a", "b", "c", "d");

    /** With a wrong clock, how far the other partitions are ahead. */
    static final long WRONG_CLOCK_MS = 5_000_000;

    private static final long BAD_VALUE = 1_000_000_000;
    private static final String TICK = "tick";
    private static final long TICK_MS = 10_000_000;
    private static final long START_MS = 1_000;

    record Input(String step, String topic, Event event) {
        ProducerRecord<String, Long> toRecord() {
            return new ProducerRecord<>(topic, null, event.timestamp(), event.key(), event.value());
        }

        @Override
        public String toString() {
            return topic + event;
        }
    }

    static Workload draw(Choices choices, List<String> topics) {
        Dice dice = choices.dice("workload");
        int partitions = dice.between(1, 3);
        int disorderMs = dice.pick(List.of(0, 0, 2, 7));
        List<String> keys = KEYS.subList(0, dice.between(1, KEYS.size()));
        List<Long> skewMs = skew(choices, partitions);
        List<Input> records = new ArrayList<>();
        long timeMs = START_MS;
        for (int count = dice.between(10, 50); records.size() < count; ) {
            timeMs += dice.oneIn(30) ? 100_000 : dice.between(0, 2); // a jump drops whole segments of window stores
            boolean isRow = dice.oneIn(3);
            Long value = isRow && dice.oneIn(3) ? null : Long.valueOf(dice.between(1, 9));
            String key = dice.pick(keys);
            long timestamp = timeMs - dice.between(0, disorderMs) + skewMs.get(partitionOf(key, partitions));
            records.add(new Input(
                    "r" + records.size(), dice.pick(isRow ? TABLES : STREAMS), new Event(key, value, timestamp)));
        }
        boolean lags = dice.oneIn(4);
        String lagging = dice.pick(STREAMS);
        int firstLagging = dice.between(0, 9);
        lags = lags && choices.takes("lag");
        if (lags) {
            records.subList(firstLagging, records.size())
                    .sort(Comparator.comparing(input -> input.topic.equals(lagging)));
        }
        List<Input> rows = KEYS.stream()
                .filter(key -> !dice.oneIn(4))
                .map(key -> new Input("row-" + key, ROWS, new Event(key, (long) dice.between(1, 9), 1)))
                .filter(row -> choices.has(Feature.TABLE_JOINS) && choices.takes(row.step))
                .toList();
        records.removeIf(input -> !topics.contains(input.topic) || !choices.takes(input.step));
        if (choices.has(Feature.FAILING_RECORDS)) {
            addBadRecords(choices, records);
        }
        return new Workload(partitions, disorderMs, lags, skewMs, rows, records);
    }

    /** Puts bad copies before some records, so that they are the ones that close windows and fire timers. */
    private static void addBadRecords(Choices choices, List<Input> records) {
        for (int index = records.size() - 1; index >= 0; index--) {
            Input next = records.get(index);
            String step = "bad-" + next.step;
            Dice dice = choices.dice(step);
            if (dice.oneIn(5) && choices.takes(step)) {
                records.add(
                        index,
                        new Input(
                                step,
                                next.topic,
                                new Event(next.event.key(), BAD_VALUE + dice.between(0, 99), next.event.timestamp())));
            }
        }
    }

    private static List<Long> skew(Choices choices, int partitions) {
        Dice dice = choices.dice("skew");
        int wrong = dice.between(0, partitions - 1);
        return IntStream.range(0, partitions)
                .mapToObj(partition -> (choices.has(Feature.SKEW) ? dice.between(0, 60) : 0)
                        + (choices.has(Feature.WRONG_CLOCK) && partition != wrong ? WRONG_CLOCK_MS : 0))
                .toList();
    }

    /** Returns the same input for more partitions. If it is skewed, their number must be a multiple. */
    Workload withPartitions(int count) {
        return new Workload(
                count,
                disorderMs,
                lags,
                IntStream.range(0, count)
                        .mapToObj(partition -> skewMs.get(partition % partitions))
                        .toList(),
                rows,
                records);
    }

    boolean isSkewed() {
        return Set.copyOf(skewMs).size() > 1;
    }

    /** Returns whether a value is that of a record that fails in its first task, or a sum that includes one. */
    static boolean isBad(Object value) {
        return value instanceof Number number && number.longValue() >= BAD_VALUE;
    }

    /** Returns the records of a topic that the batch computation has. */
    List<Event> of(String topic) {
        return withBad(topic).stream().filter(event -> !isBad(event.value())).toList();
    }

    List<Event> withBad(String topic) {
        return (topic.equals(ROWS) ? rows : records)
                .stream()
                        .filter(input -> input.topic.equals(topic))
                        .map(Input::event)
                        .toList();
    }

    /** Returns a record for each partition that closes all earlier windows. Ticks pass every operator, and are not compared. */
    List<Event> ticks(int number) {
        return tickKeys(number, partitions).stream()
                .map(key -> new Event(key, 1L, number * TICK_MS))
                .toList();
    }

    /** Returns a tick for each partition of a topic that does not advance its time beyond the first {@code written} records. */
    List<Event> heartbeats(int number, String topic, int written) {
        long timeMs = records.subList(0, written).stream()
                .filter(input -> !lags || input.topic.equals(topic))
                .mapToLong(input -> input.event.timestamp() - skewOf(input.event.key()))
                .reduce(START_MS, Math::max);
        return keyForEachPartition(heartbeat(number), partitions).stream()
                .map(key -> new Event(key, 1L, timeMs + skewOf(key)))
                .toList();
    }

    /** Returns the prefix of the keys of one round of heartbeats. */
    static String heartbeat(int number) {
        return TICK + "-heartbeat" + number + "-";
    }

    static List<String> tickKeys(long number, int partitions) {
        return keyForEachPartition(TICK + number, partitions);
    }

    private static List<String> keyForEachPartition(String prefix, int partitions) {
        Map<Integer, String> byPartition = new TreeMap<>();
        for (int index = 0; byPartition.size() < partitions; index++) {
            String key = prefix + "-" + index;
            byPartition.put(partitionOf(key, partitions), key);
        }
        return List.copyOf(byPartition.values());
    }

    private long skewOf(String key) {
        return skewMs.get(partitionOf(key, partitions));
    }

    private static int partitionOf(String key, int partitions) {
        return KeyPartitioner.partition(key.getBytes(StandardCharsets.UTF_8), partitions);
    }

    static boolean isTick(String key) {
        return key.startsWith(TICK);
    }

    @Override
    public String toString() {
        return "partitions=" + partitions + " disorder=" + disorderMs + " skew=" + skewMs + " keys in partitions "
                + KEYS.stream().map(key -> key + partitionOf(key, partitions)).toList() + " " + rows;
    }
}
