package io.streamwright.benchmarks.dsl.rows;

import com.google.common.base.Suppliers;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.benchmarks.trial.TrialMain;
import io.streamwright.benchmarks.wide.Backlog;
import io.streamwright.benchmarks.wide.Cell;
import io.streamwright.benchmarks.wide.Event;
import io.streamwright.benchmarks.wide.Model;
import io.streamwright.benchmarks.wide.Row;
import io.streamwright.benchmarks.wide.Stopwatch;
import io.streamwright.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.GlobalKTable;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.Record;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.state.KeyValueBytesStoreSupplier;
import io.streamwright.state.StoreBuilder;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;

/** The input of one cell, on which a row builds its topology. The first value that is deserialized starts the stopwatch. Confined to one thread. */
public final class Sources {
    public static final String STORE = "store";
    public static final Serde<Long> LONG = Serdes.Long();

    private final StreamsBuilder builder = new StreamsBuilder();
    private final Cell cell;
    private final Stopwatch stopwatch;

    public Sources(Cell cell, Stopwatch stopwatch) {
        this.cell = cell;
        this.stopwatch = stopwatch;
    }

    /** Returns a program that writes a stream to the output topic. */
    public static Row.Watched emitting(Function<Sources, KStream<Long, Long>> results) {
        return emitting(LONG, results);
    }

    static <V> Row.Watched emitting(Serde<V> values, Function<Sources, KStream<Long, V>> results) {
        return (cell, stopwatch) -> {
            var in = new Sources(cell, stopwatch);
            results.apply(in).to(cell.outputTopic(), Produced.with(LONG, values));
            return in.start();
        };
    }

    public Backlog backlog() {
        return cell.backlog();
    }

    public StreamsBuilder builder() {
        return builder;
    }

    public KStream<Long, Long> stream() {
        return stream(LONG);
    }

    <V> KStream<Long, V> stream(Serde<V> values) {
        return builder.stream(cell.inputTopics().getFirst(), consumed(values));
    }

    KStream<Long, Long> rightStream() {
        return builder.stream(cell.inputTopics().get(1), consumed(LONG));
    }

    KTable<Long, Long> table() {
        return builder.table(cell.inputTopics().getFirst(), consumed(LONG));
    }

    KTable<Long, Long> rightTable() {
        return builder.table(cell.inputTopics().get(1), consumed(LONG));
    }

    KTable<Long, Long> rightTable(KeyValueBytesStoreSupplier store) {
        return builder.table(cell.inputTopics().get(1), consumed(LONG), Materialized.as(store));
    }

    /** The table is loaded during the start, so it does not start the stopwatch. */
    GlobalKTable<Long, Long> globalTable() {
        return builder.globalTable(cell.inputTopics().get(1), Consumed.with(LONG, LONG));
    }

    private <V> Consumed<Long, V> consumed(Serde<V> values) {
        Deserializer<V> plain = values.deserializer();
        return Consumed.with(LONG, Serdes.serdeFrom(values.serializer(), (topic, bytes) -> {
            stopwatch.start();
            return plain.deserialize(topic, bytes);
        }));
    }

    /** Passes each record of a stream through a processor with one store, and forwards its result. */
    <S extends StateStore> KStream<Long, Long> process(
            KStream<Long, Long> stream, StoreBuilder<S> store, Model.Step<S> step) {
        builder.addStateStore(store);
        return stream.process(() -> new StoreAccess<>(backlog(), step), STORE);
    }

    Topology build() {
        return builder.build(cell.settings());
    }

    public StreamsApp start() {
        StreamsApp app = new StreamsApp(build(), cell.settings());
        app.setUncaughtExceptionHandler(failure -> {
            TrialMain.fail(failure);
            return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
        });
        app.start();
        return app;
    }

    private static final class StoreAccess<S extends StateStore> extends ContextualProcessor<Long, Long, Long, Long> {
        private final Backlog backlog;
        private final Model.Step<S> step;
        private final Supplier<S> store = Suppliers.memoize(() -> context().<S>getStateStore(STORE));

        StoreAccess(Backlog backlog, Model.Step<S> step) {
            this.backlog = backlog;
            this.step = step;
        }

        @Override
        public void process(Record<Long, Long> record) {
            context()
                    .forward(record.withValue(
                            step.apply(backlog, store.get(), new Event(record.key(), record.value()))));
        }
    }
}
