package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KGroupedStream;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.kstream.Windowed;
import io.streamwright.testing.TestRecord;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Topologies in which generated tests once found a window that stayed open. */
final class WatermarkScenariosTest {
    private final StreamsBuilder builder = new StreamsBuilder();

    @TempDir
    private Path directory;

    /**
     * The closing record goes to another partition, and reaches only one side of the join. The session's task gets no record,
     * so the stopped side must not keep its time back.
     */
    @ParameterizedTest(name = "partitions={0} repartitions={1}")
    @CsvSource({"1,false", "1,true", "3,false", "3,true"})
    void sessionsBehindAJoinOfWindows_closeWhenOneSideHasStopped(int partitions, boolean repartitions) {
        KStream<Windowed<String>, Long> joined =
                counts("left").outerJoin(counts("right"), (left, right) -> 1L).toStream();
        KGroupedStream<?, Long> grouped = repartitions
                ? joined.groupBy((window, one) -> window.key(), Grouped.with(Serdes.String(), Serdes.Long()))
                : joined.groupByKey();
        grouped.windowedBy(SessionWindows.ofInactivityGapWithNoGrace(Duration.ofMillis(5)))
                .emitStrategy(EmitStrategy.onWindowClose())
                .count()
                .toStream((session, count) -> "session@" + session.window().start())
                .to("out", Produced.with(Serdes.String(), Serdes.Long()));

        assertThat(run(partitions, record("left", "a", 1_000), record("right", "a", 1_000), record("left", "b", 9_000)))
                .containsExactly("session@1000");
    }

    @Test
    void twoSuppressionsBeforeForeignKeyJoins_doNotWaitForEachOther() {
        KTable<Windowed<String>, Long> counts = counts("left");
        KTable<String, Long> rows = builder.table("right");
        for (String branch : List.of("first", "second")) {
            counts.suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
                    .leftJoin(rows, (window, count) -> window.key(), (count, row) -> count)
                    .toStream((window, count) -> branch)
                    .to("out", Produced.with(Serdes.String(), Serdes.Long()));
        }

        assertThat(run(3, record("left", "a", 1_000), record("left", "b", 9_000)))
                .containsExactlyInAnyOrder("first", "second");
    }

    private KTable<Windowed<String>, Long> counts(String topic) {
        return builder.<String, Long>stream(topic)
                .groupBy((key, value) -> key, Grouped.with(Serdes.String(), Serdes.Long()))
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofMillis(10)))
                .count();
    }

    private static ProducerRecord<String, Long> record(String topic, String key, long timestamp) {
        return new ProducerRecord<>(topic, null, timestamp, key, 1L);
    }

    /** Returns the keys of the output once all sources are idle. */
    @SafeVarargs
    private List<String> run(int partitions, ProducerRecord<String, Long>... records) {
        var settings = new Properties();
        settings.put("dsl.store.suppliers.class", AppHarness.IN_MEMORY);
        settings.put("commit.interval.ms", "100");
        try (var app = new SimulatedApp(builder.build(), settings, directory, 0)) {
            app.createTopic("left", partitions);
            app.createTopic("right", partitions);
            app.createTopic("out", 1);
            for (ProducerRecord<String, Long> record : records) {
                app.write(List.of(record));
            }
            app.start();
            app.runUntilQuiet(10_000);
            return app.read("out").stream().map(TestRecord::key).toList();
        }
    }
}
