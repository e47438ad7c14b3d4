package io.streamwright.testing.oracle;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import io.streamwright.log.KeyPartitioner;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.savepoint.SavedStore;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.SavepointEdit;
import io.streamwright.testing.oracle.Batch.Event;
import io.streamwright.testing.oracle.Batch.RowKey;
import io.streamwright.testing.oracle.View.Operator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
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

    private final Choices choices;
    private final int partitions;
    private final WindowShape windows;
    private final List<String> keys = new ArrayList<>(Workload.KEYS);

    /** By topic, in the order of their timestamps. */
    private final Map<String, List<Event>> written = new TreeMap<>();

    /** By table, the differences that edits have made. */
    private final ListMultimap<String, Event> edits = ArrayListMultimap.create();

    private SimulatedApp app;
    private long timeMs;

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

    /** Returns whether a table's own stream lacks a processor's writes, as in Kafka Streams. */
    boolean hidesWrites(View view) {
        return isWritten(view) && !(hasCaches() && view.isCached());
    }

    private static boolean isPlainStore(View view) {
        return view.isStored() && (view.operator() == Operator.SOURCE || view.operator() == Operator.STREAM_SUM);
    }

    void begin(SimulatedApp simulated) {
        app = simulated;
        timeMs = app.cluster().timeline().nowMs();
        app.createTopic(WRITES, 1);
        createIfMissing(STREAM);
    }

    /** Creates an input topic with a backlog. */
    void createIfMissing(String topic) {
        if (written.putIfAbsent(topic, new ArrayList<>()) == null) {
            app.createTopic(topic, partitions);
            for (String key : keys) {
                Dice dice = choices.dice(topic + "-" + key);
                if (!dice.oneIn(4) && choices.takes(topic + "-" + key)) {
                    write(topic, key, (long) dice.between(1, 9));
                }
            }
        }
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
                });
            }
        }
    }

    private void write(String topic, String key, Long value) {
        var input = new Workload.Input("", topic, new Event(key, value, ++timeMs));
        written.get(topic).add(input.event());
        app.cluster().timeline().note(input);
        app.write(List.of(input.toRecord()));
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
            edits.put(view.name(), new Event(key, (value == null ? 0 : value) - (old == null ? 0 : old), 0));
            if (view.operator().readsTopic() && !hasUnreadRecord(view.name(), key)) {
                written.get(view.name()).add(new Event(key, value, timeMs));
            }
        }
    }

    private boolean hasUnreadRecord(String topic, String key) {
        byte[] bytes = key.getBytes(UTF_8);
        var partition = new TopicPartition(topic, KeyPartitioner.partition(bytes, partitions));
        long offset = app.committedOffsets()
                .getOrDefault(partition, new OffsetAndMetadata(0))
                .offset();
        return app.cluster().partition(partition).read(offset, Integer.MAX_VALUE).records().stream()
                .anyMatch(record -> Arrays.equals(record.key(), bytes));
    }

    boolean isEdited(View view) {
        return edits.containsKey(view.name());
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
        if (view.operator() == Operator.WINDOWED_SUM) {
            return windows.sum(written.get(STREAM));
        }
        if (view.operator().readsTopic()) {
            return Batch.map(
                    Batch.latest(written.get(view.name())),
                    (key, value) -> isWritten(view) ? RowWriter.rewritten(value) : value);
        }
        List<Event> amounts = new ArrayList<>(written.get(STREAM));
        amounts.addAll(edits.get(view.name()));
        amounts.addAll(RandomTopology.eventsOf(view.name(), app.read(WRITES)));
        return Maps.filterValues(Batch.sum(amounts, event -> Stream.of(new RowKey(event.key()))), sum -> sum != 0);
    }

    @Override
    public String toString() {
        return "partitions=" + partitions + " windows=" + windows;
    }
}
