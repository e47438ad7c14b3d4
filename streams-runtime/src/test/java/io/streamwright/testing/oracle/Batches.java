package io.streamwright.testing.oracle;

import com.google.common.base.Splitter;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Repartitioned;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.Timer;
import io.streamwright.processor.api.Timers;
import io.streamwright.runtime.Violation;
import io.streamwright.state.TimerStore;
import io.streamwright.testing.TestRecord;
import io.streamwright.testing.oracle.Batch.Event;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.serialization.Serdes;

/** Collects a task's records until a timer fires. The order of their arrival decides which are in a batch, but each is emitted once. */
final class Batches {
    static final String NAME = "batches";
    static final String ONCE = "each record is in one batch, unless the user has accepted otherwise";

    private static final long WAIT_MS = 8;
    private static final int MAX_RECORDS = 2;
    private static final TimerStore<String, String> TIMERS =
            new TimerStore<>("timers-batches", Serdes.String(), Serdes.String());

    private final List<Event> expected;

    Batches(Draft draft, RandomStreams.Node from) {
        boolean repartitions = !draft.dice().oneIn(3);
        draft.note("batches of " + from.name() + " from a timer, repartitioned=" + repartitions);
        draft.builder().addStateStore(TIMERS.builder());
        draft.addDelay();
        KStream<String, Long> records =
                repartitions ? from.stream().repartition(Repartitioned.numberOfPartitions(1)) : from.stream();
        draft.write(NAME, records.process(Collector::new, TIMERS.name()));
        expected = from.expected();
    }

    void check(List<TestRecord<String, Long>> output) {
        RandomTopology.difference(describe(RandomTopology.eventsOf(NAME, output)), describe(expected))
                .ifPresent(difference -> {
                    throw new Violation(ONCE, NAME + difference);
                });
    }

    private static List<String> describe(List<Event> events) {
        return events.stream().map(event -> event.key() + "=" + event.value()).toList();
    }

    private static final class Collector extends ContextualProcessor<String, Long, String, Long> {
        private Timers<String, String> timers;

        @Override
        public void init(ProcessorContext<String, Long> context) {
            super.init(context);
            timers = context.timers(TIMERS, this::emit);
        }

        /** Takes the records that have arrived last, and keeps the others for the next batch. */
        private void emit(Timer<String, String> timer) {
            List<String> held = Splitter.on(',').splitToList(timer.payload());
            int kept = Math.max(0, held.size() - MAX_RECORDS);
            held.stream()
                    .skip(kept)
                    .map(Splitter.on('=')::splitToList)
                    .forEach(item ->
                            context().forward(new Record<>(item.get(0), Long.valueOf(item.get(1)), timer.dueMs())));
            if (kept > 0) {
                timers.setInEventTime(NAME, NAME, timer.dueMs() + WAIT_MS, String.join(",", held.subList(0, kept)));
            }
        }

        @Override
        public void process(Record<String, Long> record) {
            if (!Workload.isTick(record.key())) {
                Optional<Timer<String, String>> open = timers.get(NAME, NAME);
                timers.setInEventTime(
                        NAME,
                        NAME,
                        open.map(Timer::dueMs).orElse(record.timestamp() + WAIT_MS),
                        open.map(batch -> batch.payload() + ",").orElse("") + record.key() + "=" + record.value());
            }
        }
    }
}
