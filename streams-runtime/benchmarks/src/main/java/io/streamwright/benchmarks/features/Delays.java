package io.streamwright.benchmarks.features;

import static io.streamwright.benchmarks.dsl.rows.Sources.LONG;
import static io.streamwright.benchmarks.dsl.rows.Sources.STORE;
import static java.util.Objects.requireNonNull;

import io.streamwright.benchmarks.data.Dataset;
import io.streamwright.benchmarks.dsl.rows.Sources;
import io.streamwright.benchmarks.wide.Backlog;
import io.streamwright.benchmarks.wide.Model;
import io.streamwright.kstream.KStream;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.Processor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.Timers;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import io.streamwright.state.TimerStore;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Forwards each record about one gap of stream time later, by a timer or by a store and a punctuation. */
final class Delays {
    static final Model MODEL = Model.stream((in, out) -> in.events().stream()
            .filter(event -> dueMs(in, event.timeMs()) <= in.streamTimeMs(event))
            .forEach(event -> out.put(event.key(), event.value())));

    private static final long TICK_MS = 100;
    private static final TimerStore<Long, Long> TIMERS = new TimerStore<>(STORE, LONG, LONG);

    private Delays() {}

    /** Returns a time at which there is also a punctuation, so that both ways have the same results. */
    private static long dueMs(Backlog in, long timeMs) {
        return timeMs - timeMs % TICK_MS + in.gapMs();
    }

    static KStream<Long, Long> byTimers(Sources in) {
        in.builder().addStateStore(TIMERS.builder());
        return in.stream().process(() -> new Timed(in.backlog()), STORE);
    }

    static KStream<Long, Long> byPunctuation(Sources in) {
        in.builder().addStateStore(Stores.keyValueStoreBuilder(Stores.persistentKeyValueStore(STORE), LONG, LONG));
        return in.stream().process(() -> new Punctuated(in.backlog()), STORE);
    }

    private static final class Timed implements Processor<Long, Long, Long, Long> {
        private final Backlog backlog;
        private @Nullable Timers<Long, Long> timers;

        Timed(Backlog backlog) {
            this.backlog = backlog;
        }

        @Override
        public void init(ProcessorContext<Long, Long> context) {
            timers = context.timers(
                    TIMERS, timer -> context.forward(new Record<>(timer.key(), timer.payload(), timer.dueMs())));
        }

        @Override
        public void process(Record<Long, Long> record) {
            requireNonNull(timers)
                    .setInEventTime(
                            record.key(),
                            record.value().toString(),
                            dueMs(backlog, record.timestamp()),
                            record.value());
        }
    }

    /** Stores each key under its record's timestamp, which is unique. */
    private static final class Punctuated extends ContextualProcessor<Long, Long, Long, Long> {
        private final Backlog backlog;
        private long nextMs;

        Punctuated(Backlog backlog) {
            this.backlog = backlog;
        }

        @Override
        public void init(ProcessorContext<Long, Long> context) {
            super.init(context);
            context.schedule(Duration.ofMillis(TICK_MS), PunctuationType.STREAM_TIME, this::forwardDue);
        }

        @Override
        public void process(Record<Long, Long> record) {
            waiting().put(record.timestamp(), record.key());
        }

        private void forwardDue(long nowMs) {
            long endMs = nowMs - nowMs % TICK_MS - backlog.gapMs() + TICK_MS;
            KeyValueStore<Long, Long> waiting = waiting();
            try (KeyValueIterator<Long, Long> due = waiting.range(nextMs, endMs - 1)) {
                due.forEachRemaining(row -> {
                    context().forward(new Record<>(row.value, row.key - Dataset.START_MS, nowMs));
                    waiting.put(row.key, null);
                });
            }
            nextMs = endMs;
        }

        private KeyValueStore<Long, Long> waiting() {
            return context().getStateStore(STORE);
        }
    }
}
