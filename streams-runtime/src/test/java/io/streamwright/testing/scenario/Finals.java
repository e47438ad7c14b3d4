package io.streamwright.testing.scenario;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.KGroupedStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindowedKStream;
import io.streamwright.kstream.Windowed;

/** The two ways to get one result per window. */
enum Finals {
    SUPPRESSED,
    ON_WINDOW_CLOSE;

    KTable<Windowed<String>, Long> count(TimeWindowedKStream<String, String> windows) {
        return this == SUPPRESSED
                ? suppress(windows.count())
                : windows.emitStrategy(EmitStrategy.onWindowClose()).count();
    }

    static <V> KTable<Windowed<String>, V> suppress(KTable<Windowed<String>, V> table) {
        return table.suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()));
    }

    static KGroupedStream<String, String> grouped(StreamsBuilder builder, String topic) {
        return builder.<String, String>stream(topic).groupByKey();
    }

    /** Writes a table to the scenario's output, with keys such as {@code a[0,10]}. */
    static void write(KTable<Windowed<String>, ?> table) {
        table.toStream()
                .map((key, value) -> KeyValue.pair(
                        key.key() + "[" + key.window().start() + ","
                                + key.window().end() + "]",
                        String.valueOf(value)))
                .to("out");
    }
}
