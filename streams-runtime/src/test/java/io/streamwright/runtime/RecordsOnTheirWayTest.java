package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.kstream.Async;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Delayed;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.Timers;
import io.streamwright.state.TimerStore;
import io.streamwright.testing.TestRecord;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Joins and wall-clock timers wait for the earlier records in upstream tasks, calls and caches, but not for later ones. */
@Tag("slow")
final class RecordsOnTheirWayTest {
    private static final TimerStore<String, Long> TIMERS = new TimerStore<>("timers", Serdes.String(), Serdes.Long());
    private static final long ANSWER = 0;
    private static final long TIMEOUT_MS = 2_000;
    private static final Duration TICK = Duration.ofMillis(10);

    private final StreamsBuilder builder = new StreamsBuilder();
    private final Properties settings = new Properties();

    @TempDir
    private Path directory;

    private SimulatedApp app;

    @AfterEach
    void close() {
        app.close();
    }

    @ParameterizedTest(name = "loadsFirst={0} repartitions={1} calls={2}")
    @CsvSource({"true, 1, 1", "true, 0, 1", "true, 2, 2", "true, 0, 2", "false, 0, 1", "false, 1, 1"})
    void tableBehindCallsThatNeverStop_isJoinedWithItsEarlierRows(boolean loadsFirst, int repartitions, int calls) {
        Consumed<String, Long> consumed = Consumed.with(Serdes.String(), Serdes.Long());
        KStream<String, Long> rows = builder.stream("in", loadsFirst ? consumed.withLoadFirst() : consumed);
        builder.<String, Long>stream("orders")
                .join(repartition(call(rows, calls), repartitions).toTable(), (order, row) -> row)
                .to("out");
        createTopics(2);
        write("in", "a", 3_000, 100);
        write("orders", "a", 1, loadsFirst ? 1 : 101);
        writeSteadily();

        app.start();
        app.runUntil("the order is joined", () -> !output().isEmpty());

        assertThat(output()).containsExactly("a");
    }

    @Test
    void tableDerivedFromACachedOne_hasItsRowsBeforeTheCommit() {
        KTable<String, Long> sums =
                builder.<String, Long>stream("in").groupByKey().reduce(Long::sum);
        builder.<String, Long>stream("orders")
                .join(sums.mapValues(sum -> -sum, Materialized.as("derived")), (order, row) -> row)
                .to("out");
        createTopics(1);
        write("in", "a", 1, 100);
        write("orders", "a", 1, 101);

        app.start();
        app.runUntilQuiet(500);

        assertThat(output()).containsExactly("a");
    }

    @ParameterizedTest(name = "partitions={0} repartitions={1} calls={2}")
    @CsvSource({"1, 0, 1", "1, 0, 2", "1, 1, 1", "2, 1, 1", "2, 2, 2"})
    void answerIsInACallAmongOthersThatNeverStop_onlyTheOtherTimerFires(int partitions, int repartitions, int calls) {
        timeOut(repartition(call(builder.stream("in"), calls), repartitions));
        createTopics(partitions);
        write("in", "a", 1, 1);
        write("in", "b", 1, 1);
        writeSteadily();
        app.at(1_500, () -> write("in", "a", -3_000, 2));

        app.start();
        app.runUntil("a timer fires", () -> !output().isEmpty());
        app.runFor(1_000);

        assertThat(output()).containsExactly("b");
    }

    @ParameterizedTest(name = "partitions={0} repartitions={1}")
    @CsvSource({"1, 1", "2, 1", "2, 2"})
    void answerIsUnreadUpstream_onlyTheOtherTimerFires(int partitions, int repartitions) {
        timeOut(repartition(builder.stream("in"), repartitions));
        createTopics(partitions);
        write("in", "a", 1, 1);
        write("in", "b", 1, 1);
        app.at(1_500, () -> {
            app.cluster().holdFetches(partition -> partition.topic().equals("in"), 3_000);
            write("in", "a", ANSWER, 2);
        });

        app.start();
        app.runUntil("a timer fires", () -> !output().isEmpty());
        app.runFor(1_000);

        assertThat(output()).containsExactly("b");
    }

    @Test
    void delayFeedsItsOwnTaskThroughARepartition_releasesRecordsBeforeTheSourceIsIdle() {
        KStream<String, Long> delayed = builder.<String, Long>stream("in").delay(Delayed.inEventTime(TICK));
        delayed.repartition().merge(delayed).to("out");
        settings.put(StreamsConfig.WATERMARK_IDLE_MS_CONFIG, "60000");
        createTopics(1);
        write("in", "a", 1, 100);
        write("in", "b", 1, 200);

        app.start();
        app.runUntilQuiet(1_000);

        assertThat(output()).containsExactly("a", "a");
    }

    @Test
    void anotherInputHoldsStreamTimeBack_wallClockDelayMakesNoRecordLate() {
        KStream<String, Long> in = builder.stream("in");
        in.merge(builder.<String, Long>stream("orders").repartition());
        in.delay(Delayed.inWallClockTime(TICK))
                .groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(TICK))
                .count()
                .toStream((window, count) -> window.key())
                .to("out");
        settings.put(StreamsConfig.WATERMARK_IDLE_MS_CONFIG, "60000");
        settings.put(StreamsConfig.COMMIT_INTERVAL_MS_CONFIG, "0");
        createTopics(1);
        write("in", "b", 1, 100);
        write("in", "a", 1, 200); // timers of one millisecond fire in the order of their keys

        app.start();
        app.runUntilQuiet(1_000);

        assertThat(output()).containsExactlyInAnyOrder("a", "b");
    }

    /** Each call returns its value after that many milliseconds, whatever the sign. */
    private KStream<String, Long> call(KStream<String, Long> stream, int times) {
        if (times == 0) {
            return stream;
        }
        return call(stream, times - 1)
                .mapValuesAsync(
                        (key, value) -> {
                            var result = new CompletableFuture<Long>();
                            app.at(app.elapsedMs() + Math.abs(value), () -> result.complete(value));
                            return result;
                        },
                        Async.with(Serdes.String(), Serdes.Long()).withTimeout(Duration.ofMinutes(1)));
    }

    private static KStream<String, Long> repartition(KStream<String, Long> stream, int times) {
        return times == 0 ? stream : repartition(stream, times - 1).repartition();
    }

    private void timeOut(KStream<String, Long> stream) {
        builder.addStateStore(TIMERS.builder());
        stream.process(Timeouts::new, TIMERS.name()).to("out");
    }

    private void createTopics(int partitions) {
        app = new SimulatedApp(builder.build(), settings, directory, 0);
        app.createTopic("in", partitions);
        app.createTopic("orders", partitions);
        app.createTopic("out", 1);
    }

    /** Keeps calls pending in every partition. These records set no timer. */
    private void writeSteadily() {
        for (int number = 0; number < 4; number++) {
            write("in", app.elapsedMs() + "-" + number, -1_000, 200);
        }
        app.at(app.elapsedMs() + 200, this::writeSteadily);
    }

    private void write(String topic, String key, long value, long timestamp) {
        app.write(List.of(new ProducerRecord<>(topic, null, timestamp, key, value)));
    }

    private List<String> output() {
        return app.read("out").stream().map(TestRecord::key).toList();
    }

    /** A positive value starts the timeout of its key, and any other answers it. */
    private static final class Timeouts extends ContextualProcessor<String, Long, String, Long> {
        private Timers<String, Long> timers;

        @Override
        public void init(ProcessorContext<String, Long> context) {
            super.init(context);
            timers = context.timers(TIMERS, timer -> context.forward(new Record<>(timer.key(), timer.payload(), 0)));
        }

        @Override
        public void process(Record<String, Long> record) {
            if (record.value() > ANSWER) {
                timers.setInWallClockTime(
                        record.key(), "", context().currentSystemTimeMs() + TIMEOUT_MS, record.value());
            } else {
                timers.cancel(record.key(), "");
            }
        }
    }
}
