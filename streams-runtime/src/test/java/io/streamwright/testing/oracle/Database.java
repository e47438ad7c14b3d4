package io.streamwright.testing.oracle;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimaps;
import io.streamwright.StreamsConfig;
import io.streamwright.errors.ApplicationRecoverableTransactionException;
import io.streamwright.errors.ProducerRetriableTransactionException;
import io.streamwright.processor.api.Record;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.sink.SinkPosition;
import io.streamwright.sink.SinkWriter;
import io.streamwright.sink.TransactionalSink;
import io.streamwright.testing.InMemorySink;
import io.streamwright.testing.oracle.Batch.Event;
import io.streamwright.topology.SinkDefinition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** The database behind the generated sinks. It can fail before or after a commit, hang, and forget its last commits. */
final class Database {
    static final String EXACT = "a sink ends with each of its records once";

    private static final int FAULTS = 4;

    private final List<Table> tables = new ArrayList<>();

    /** The writes whose offsets are those of a topic from before the last restore, each with whether its task had committed it. */
    private Map<Written, Boolean> restored = Map.of();

    private enum Fault {
        REFUSES,
        LOSES_A_RESPONSE,
        HANGS,
        FORGETS
    }

    void addSink(RandomStreams.Node node, Draft draft) {
        var table = new Table(draft.add("sink of " + node.name()), node.expected());
        tables.add(table);
        node.stream().filterNot((key, value) -> Workload.isTick(key)).writeTo(table.name, table);
    }

    static boolean isSinkTopic(SimulatedApp app, TopicPartition partition) {
        return SinkDefinition.readerOf((String) app.setting(StreamsConfig.APPLICATION_ID_CONFIG), partition.topic())
                .isPresent();
    }

    /** Forgets the previous run. */
    void begin() {
        tables.forEach(Table::clear);
    }

    /** Spreads faults over the time of the input and a little beyond. They may cost only the tasks of the sinks anything. */
    void disturb(Choices choices, SimulatedApp app, Exposure exposure, long endMs) {
        app.tasks().stream()
                .filter(task -> task.inputs().keySet().stream().anyMatch(input -> isSinkTopic(app, input)))
                .forEach(task -> exposure.ofTask(task.id(), Integer.MAX_VALUE));
        for (int index = 0; index < FAULTS && !tables.isEmpty(); index++) {
            Dice dice = choices.dice("database" + index);
            if (choices.takes("database" + index)) {
                app.at((endMs + 2_000) * dice.between(0, 99) / 100, () -> inject(app, dice));
            }
        }
    }

    private void inject(SimulatedApp app, Dice dice) {
        Fault fault = dice.pick(List.of(Fault.values()));
        Table table = dice.pick(tables);
        app.cluster().timeline().note("the database of " + table.name + " " + fault);
        switch (fault) {
            case REFUSES -> table.refusals += dice.between(1, 3);
            case LOSES_A_RESPONSE -> table.lostResponses++;
            case HANGS -> dice.pick(app.instances()).stallBlockingCalls(dice.pick(List.of(700, 8_000)));
            case FORGETS ->
                table.rows.loseCommits(
                        dice.between(table.restoredRows, table.rows.records().size()));
        }
    }

    /**
     * Returns an action that gives the tables all rows which they have had until now. Under another application id, a sink
     * writes everything behind its committed offset, so the rows then end there.
     */
    Runnable backUp(SimulatedApp app) {
        String id = app.id();
        Map<TopicPartition, OffsetAndMetadata> committed = Map.copyOf(app.committedOffsets());
        Map<Table, List<Written>> backups = Maps.toMap(tables, table -> List.copyOf(table.history));
        Map<Written, Boolean> isCommitted = Maps.toMap(Iterables.concat(backups.values()), written -> {
            long offset = committed
                    .getOrDefault(written.partition, new OffsetAndMetadata(0))
                    .offset();
            return restored.containsKey(written)
                    ? restored.get(written) || offset > 0
                    : written.position.offset() <= offset;
        });
        Predicate<Written> isKept = written ->
                app.id().equals(id) || !written.partition.topic().startsWith(id + "-") || isCommitted.get(written);
        return () -> {
            restored = isCommitted;
            backups.forEach((table, history) ->
                    table.goBack(history.stream().filter(isKept).toList()));
        };
    }

    /** Returns whether no table has too few rows. An idle sink takes a while to notice a loss. */
    boolean isFilled() {
        return tables.stream().allMatch(table -> table.rows.records().size() >= table.expected.size());
    }

    void checkEnd() {
        for (Table table : tables) {
            RandomTopology.assertSame(
                    table.name,
                    table.rows.records().stream()
                            .map(row -> new Event(row.key(), row.value(), row.timestamp()))
                            .toList(),
                    table.expected);
        }
    }

    /** All rows of a partition up to a position. */
    private record Written(TopicPartition partition, SinkPosition position, List<Record<String, Long>> rows) {}

    private static final class Table implements TransactionalSink<String, Long> {
        private final String name;
        private final List<Event> expected;

        private final List<Written> history = new ArrayList<>();
        private InMemorySink<String, Long> rows;
        private int refusals;
        private int lostResponses;

        /** A savepoint lacks the records that a sink has written, so no later loss of those could be repaired. */
        private int restoredRows;

        Table(String name, List<Event> expected) {
            this.name = name;
            this.expected = expected;
        }

        void goBack(List<Written> backup) {
            clear();
            history.addAll(backup);
            for (Collection<Written> ofPartition :
                    Multimaps.index(backup, Written::partition).asMap().values()) {
                Written last = Collections.max(
                        Lists.reverse(List.copyOf(ofPartition)),
                        Comparator.comparingInt(written -> written.rows.size()));
                rows.open(last.partition).write(last.rows, last.position);
            }
            restoredRows = rows.records().size();
        }

        void clear() {
            history.clear();
            rows = new InMemorySink<>();
            restoredRows = 0;
            refusals = 0;
            lostResponses = 0;
        }

        @Override
        public SinkWriter<String, Long> open(TopicPartition partition) {
            connect();
            SinkWriter<String, Long> writer = rows.open(partition);
            List<Record<String, Long>> all = new ArrayList<>();
            Lists.reverse(history).stream()
                    .filter(written -> written.partition.equals(partition)
                            && writer.position().equals(Optional.of(written.position)))
                    .findFirst()
                    .ifPresent(written -> all.addAll(written.rows));
            return new SinkWriter<>() {
                @Override
                public Optional<SinkPosition> position() {
                    return writer.position();
                }

                @Override
                public void write(List<Record<String, Long>> records, SinkPosition next) {
                    connect();
                    writer.write(records, next);
                    all.addAll(records);
                    history.add(new Written(partition, next, List.copyOf(all)));
                    if (lostResponses > 0) {
                        lostResponses--;
                        throw new ApplicationRecoverableTransactionException("the connection is lost");
                    }
                }
            };
        }

        private void connect() {
            if (refusals > 0) {
                refusals--;
                throw new ProducerRetriableTransactionException("the database is starting");
            }
        }
    }
}
