package io.streamwright.testing.oracle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import com.google.common.hash.Hashing;
import io.streamwright.log.LogRecord;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.simulated.Partition;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.savepoint.SavedStore;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.SavepointEdit;
import io.streamwright.testing.oracle.Batch.Event;
import io.streamwright.testing.oracle.Batch.RowKey;
import io.streamwright.testing.oracle.View.Operator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;

/** The input of the tables that are not derived from others, and the rows that they must have. */
final class BaseTables {
    static final String STREAM = "stream";

    /** The output of all {@link RowWriter}s. */
    static final String WRITES = "writes";

    private static final long TICK_MS = 1_000;
    private static final String FAST_CLOCK = "fast-clock";
    private static final long AHEAD_MS = Duration.ofDays(1).toMillis();

    /** The table whose producer may have {@linkplain Feature#OTHER_PARTITIONER another partitioner}. */
    private static final String FOREIGN = "base1";

    private final Choices choices;

    private final WindowShape windows;
    private final List<String> keys = new ArrayList<>(Workload.KEYS);

    /** By topic, in the order of their timestamps. */
    private final Map<String, List<Event>> written = new TreeMap<>();

    private SimulatedApp app;
    private int partitions;
    private long timeMs;
    private boolean isWhole = true;
    private boolean hasLostUnread;

    // These are part of the application's state, and go back with it.
    private List<Edit> edits = new ArrayList<>();

    /** By aggregation of the stream, the timestamps of the records that were consumed before it existed. */
    private Map<String, Set<Long>> missed = new HashMap<>();

    /** By table, what its mapper adds to each value first. */
    private Map<String, Long> shifts = Map.of();

    /**
     * An edited row.
     *
     * @param row has the timestamp of its key's last consumed record
     */
    private record Edit(String store, Event row, long difference) {}

    BaseTables(Choices choices) {
        this.choices = choices;
        Dice dice = choices.dice("workload");
        int count = dice.between(1, 3);
        partitions = choices.takes("partitions") ? count : 1;
        windows = new WindowShape(
                dice.pick(List.of(WindowShape.Kind.HOPPING, WindowShape.Kind.SESSION)),
                20,
                dice.pick(List.of(10, 20)),
                UserCode.sums());
        IntStream.range(0, dice.pick(List.of(0, 4, 12))).forEach(number -> keys.add("k" + number));
    }

    WindowShape windows() {
        return windows;
    }

    /** Returns whether a table has a {@link RowWriter}. */
    boolean isWritten(View view) {
        return choices.has(Feature.STORE_WRITES) && isPlainStore(view);
    }

    boolean hasCaches() {
        return !choices.dice("caches").oneIn(4);
    }

    private static boolean isPlainStore(View view) {
        return view.isStored()
                && (view.operator() == Operator.SOURCE
                        || view.operator() == Operator.TO_TABLE
                        || view.operator() == Operator.STREAM_SUM);
    }

    void begin(SimulatedApp simulated) {
        app = simulated;
        timeMs = app.cluster().timeline().nowMs();
        app.createTopic(WRITES, 1);
        createIfMissing(STREAM, hasCompactedStream());
    }

    private boolean hasCompactedStream() {
        return choices.has(Feature.CLEANING) && choices.dice("policy").oneIn(3);
    }

    /** Creates a table's topic. That of a versioned table must keep its history. */
    void createIfMissing(View source) {
        createIfMissing(source.name(), choices.has(Feature.CLEANING) && source.operator() != Operator.VERSIONED_SOURCE);
    }

    /** Creates an input topic with a backlog. */
    private void createIfMissing(String topic, boolean isCompacted) {
        if (written.putIfAbsent(topic, new ArrayList<>()) == null) {
            app.cluster().topics().create(new TopicSpec(topic, partitions, isCompacted ? compacted() : Map.of()));
            app.cluster().spareFromCompaction(topic);
            for (String key : keys) {
                Dice dice = choices.dice(topic + "-" + key);
                if (!dice.oneIn(4) && choices.takes(topic + "-" + key)) {
                    write(topic, key, (long) dice.between(1, 9));
                }
            }
        }
    }

    /** An application that is stopped for a moment outlasts the retention of tombstones only if there is none. */
    private Map<String, String> compacted() {
        return choices.has(Feature.LOST_INPUT)
                ? Map.of("cleanup.policy", "compact", "delete.retention.ms", "0")
                : Map.of("cleanup.policy", "compact");
    }

    /** Spreads records over the coming time. */
    void schedule(int run, long durationMs) {
        for (int index = choices.dice("records" + run).between(2, 12); index > 0; index--) {
            String step = "r" + (run * 100 + index);
            Dice dice = choices.dice(step);
            if (choices.takes(step)) {
                app.cluster().timeline().after(durationMs * dice.between(0, 9) / 9, () -> {
                    String topic = dice.pickByName(List.copyOf(written.keySet()), name -> name);
                    boolean deletes = dice.oneIn(3) && !topic.equals(STREAM);
                    write(topic, dice.pick(keys), deletes ? null : Long.valueOf(dice.between(1, 9)));
                    if (topic.equals(STREAM) && choices.has(Feature.CLOCK_AHEAD)) {
                        writeAhead();
                    }
                });
            }
        }
    }

    /** Changes some rows of each topic now. It prefers to delete those that were written last. */
    void change(String step, ToLongFunction<Dice> values) {
        written.forEach((topic, events) -> {
            List<Event> recent = List.copyOf(events.subList(Math.max(0, events.size() - 4), events.size()));
            for (int index = 0; index < 3; index++) {
                Dice dice = choices.dice(step + topic + index);
                if (choices.takes(step + "-" + topic + index)) {
                    boolean deletes = dice.oneIn(3) && !topic.equals(STREAM) && !recent.isEmpty();
                    write(
                            topic,
                            deletes ? dice.pick(recent).key() : dice.pick(keys),
                            deletes ? null : Long.valueOf(values.applyAsLong(dice)));
                }
            }
        });
    }

    private void write(String topic, String key, Long value) {
        write(topic, new Event(key, value, ++timeMs));
    }

    private void write(String topic, Event event) {
        written.get(topic).add(event);
        app.cluster().timeline().note(new Workload.Input("", topic, event));
        Integer partition = hasOtherPartitioner(topic)
                ? (int) (Hashing.crc32().hashString(event.key(), UTF_8).padToLong() % partitions)
                : null;
        app.write(List.of(new ProducerRecord<>(topic, partition, event.timestamp(), event.key(), event.value())));
    }

    /** A partition that gets only such records would have forecasts, so it gets a punctual one first. */
    private void writeAhead() {
        write(STREAM, FAST_CLOCK, 1L);
        write(STREAM, new Event(FAST_CLOCK, 2L, ++timeMs + AHEAD_MS));
    }

    boolean hasOtherPartitioner(String topic) {
        return choices.has(Feature.OTHER_PARTITIONER) && topic.equals(FOREIGN);
    }

    /** Returns what the mapper of a table adds to each value first. */
    long shiftOf(View view) {
        return shifts.getOrDefault(view.name(), 0L);
    }

    void changeMapperOf(View view) {
        shifts = ImmutableMap.<String, Long>builder()
                .putAll(shifts)
                .put(view.name(), shiftOf(view) + 1)
                .buildKeepingLast();
    }

    /** Gives each key of a table's topic a new value. */
    void rewrite(String topic, Dice dice) {
        keys.forEach(key -> write(topic, key, (long) dice.between(1, 9)));
    }

    /** Puts and deletes some rows in a savepoint that has just been created. */
    void edit(View view, Savepoint savepoint, SavepointEdit edit, Dice dice) {
        if (!isPlainStore(view)) {
            return;
        }
        var store = new SavedStore<>(view.store(), Serdes.String(), Serdes.Long());
        Map<String, Long> rows = new HashMap<>();
        savepoint.forEach(store, row -> rows.put(row.key(), row.value()));
        for (int count = dice.between(0, 3); count > 0; count--) {
            String key = dice.pick(keys);
            Long value = dice.oneIn(3) ? null : Long.valueOf(dice.between(10, 30));
            app.cluster().timeline().note("edit of " + view.store() + ": " + key + "=" + value);
            if (value == null) {
                edit.delete(store, key);
            } else {
                edit.put(store, key, value);
            }
            Long old = rows.put(key, value);
            long consumedMs = consumed(view.name())
                    .filter(record -> key.equals(new String(record.key(), UTF_8)))
                    .mapToLong(LogRecord::timestamp)
                    .max()
                    .orElse(0);
            edits.add(new Edit(
                    view.store(),
                    new Event(key, value, consumedMs),
                    (value == null ? 0 : value) - (old == null ? 0 : old)));
        }
    }

    private Stream<LogRecord> consumed(String topic) {
        return offsetsOf(topic).entrySet().stream()
                .flatMap(end -> app.cluster().partition(end.getKey()).committed(0, end.getValue()).stream());
    }

    private Map<TopicPartition, Long> offsetsOf(String topic) {
        return Maps.transformValues(
                Maps.filterKeys(app.committedOffsets(), input -> input.topic().equals(topic)),
                OffsetAndMetadata::offset);
    }

    boolean isEdited(View view) {
        return editsOf(view).findAny().isPresent();
    }

    private Stream<Edit> editsOf(View view) {
        return edits.stream().filter(edit -> edit.store.equals(view.store()));
    }

    /** Returns whether a table is an aggregation of the stream that the state has never had. */
    boolean startsEmpty(View view) {
        return view.operator().readsStream() && !missed.containsKey(view.name());
    }

    /** Notes such an aggregation, before its first record. */
    void started(View view) {
        missed.put(view.name(), consumed(STREAM).map(LogRecord::timestamp).collect(Collectors.toSet()));
    }

    /** A replayed record has no batch result in a closed window, or in a sum that is younger than the record. Those filter it out. */
    static boolean takesReplays(View view) {
        return view.operator() == Operator.STREAM_SUM && view.name().startsWith("base");
    }

    /** Returns an action that undoes the later edits, writes and deployments. The input stays. */
    Runnable backUp() {
        List<Edit> savedEdits = List.copyOf(edits);
        Map<String, Set<Long>> savedMissed = Map.copyOf(missed);
        Map<String, Long> savedShifts = shifts;
        Runnable writes = app.cluster().partition(new TopicPartition(WRITES, 0)).backUp();
        return () -> {
            edits = new ArrayList<>(savedEdits);
            missed = new HashMap<>(savedMissed);
            shifts = savedShifts;
            writes.run();
        };
    }

    /**
     * Returns the action that moves the model to a shadow which begins now. An aggregation that its savepoint lacks must have all records, and no
     * edit of the original may be lost.
     */
    Consumer<Version> forShadow(boolean fromSavepoint) {
        List<Edit> ownEdits = fromSavepoint ? List.copyOf(edits) : List.of();
        Map<String, Set<Long>> ownMissed = fromSavepoint ? Map.copyOf(missed) : Map.of();
        return version -> {
            assertThat(ownEdits.containsAll(
                            edits.stream().filter(edit -> edit.difference != 0).toList()))
                    .as("the successor has the edits %s", edits)
                    .isTrue();
            edits = new ArrayList<>(ownEdits);
            missed = new HashMap<>(ownMissed);
            version.views().stream().filter(this::startsEmpty).forEach(view -> missed.put(view.name(), Set.of()));
        };
    }

    /** Lets compaction or retention remove the records that the application has consumed, or any. */
    void clean(Dice dice, boolean losesUnread) {
        isWhole = false;
        hasLostUnread |= losesUnread;
        for (String topic : written.keySet()) {
            Map<TopicPartition, Long> ends = losesUnread ? endsOf(topic) : offsetsOf(topic);
            if (app.cluster().topics().describe(topic).orElseThrow().config().equals(compacted())) {
                boolean expires = !dice.oneIn(3);
                app.cluster().timeline().note(topic + " is compacted, tombstones expire: " + expires);
                ends.forEach((input, offset) -> app.cluster().partition(input).clean(offset, expires));
            } else if (topic.equals(STREAM) && dice.oneIn(3)) {
                app.cluster().timeline().note(topic + " expires");
                ends.forEach((input, offset) -> app.cluster().partition(input).deleteBefore(offset));
            }
        }
    }

    private Map<TopicPartition, Long> endsOf(String topic) {
        return app.cluster().partitions().stream()
                .filter(partition -> partition.name().topic().equals(topic))
                .collect(Collectors.toMap(Partition::name, Partition::endOffset));
    }

    /** Returns whether the inputs have all of their records, each in the partition of its key. */
    boolean isWhole() {
        return isWhole;
    }

    boolean hasLostUnread() {
        return hasLostUnread;
    }

    Set<String> topics() {
        return written.keySet();
    }

    int partitions() {
        return partitions;
    }

    void grownTo(int count) {
        partitions = count;
        isWhole = false;
    }

    List<String> keys() {
        return keys;
    }

    /** Returns the timestamp of the latest record. */
    long timeMs() {
        return timeMs;
    }

    /** Writes a record to each partition that lets a suppression emit all earlier ones. */
    void tick() {
        timeMs = Math.max(timeMs, app.cluster().timeline().nowMs()) + TICK_MS; // a punctuation's deletion has its time
        for (String topic : written.keySet()) {
            app.write(Workload.tickKeys(timeMs, partitions).stream()
                    .map(key -> new ProducerRecord<>(topic, null, timeMs, key, 1L))
                    .toList());
        }
    }

    /** Returns a table's rows, once all input is processed and a punctuation has followed. */
    Map<RowKey, Long> rowsOf(View view) {
        if (view.operator().readsTopic()) {
            Map<RowKey, Long> rows = new HashMap<>();
            Stream.concat(written.get(view.name()).stream(), editsOf(view).map(Edit::row))
                    .sorted(Comparator.comparingLong(Event::timestamp))
                    .forEachOrdered(event -> rows.compute(new RowKey(event.key()), (key, old) -> event.value()));
            return Batch.map(rows, (key, value) -> isWritten(view) ? RowWriter.rewritten(value) : value);
        }
        List<Event> amounts = new ArrayList<>(written.get(STREAM));
        amounts.removeIf(event -> missed.get(view.name()).contains(event.timestamp())
                || (Bugs.isUnusual(event.value()) && !takesReplays(view)));
        if (view.operator() == Operator.WINDOWED_SUM) {
            return windows.sum(amounts);
        }
        editsOf(view).forEach(edit -> amounts.add(new Event(edit.row.key(), edit.difference, 0)));
        amounts.addAll(RandomTopology.eventsOf(view.name(), app.read(WRITES)));
        return Maps.filterValues(Batch.sum(amounts, event -> Stream.of(new RowKey(event.key()))), sum -> sum != 0);
    }

    @Override
    public String toString() {
        return "partitions=" + partitions + " windows=" + windows;
    }
}
