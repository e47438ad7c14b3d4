package io.streamwright.task.fault;

import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Async;
import io.streamwright.kstream.Delayed;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.JoinWindows;
import io.streamwright.kstream.Joined;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.SlidingWindows;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.kstream.Windowed;
import io.streamwright.state.Stores;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.serialization.Serdes;

/** The operators that emit a result later than its input. Each yields ann=1 for ann=1@0, at 5 s at the latest. */
enum Holder {
    WINDOW,
    SESSION,
    SLIDING_WINDOW,
    SUPPRESSION,
    CACHE,
    SUPPRESSED_WINDOW,
    LEFT_JOIN,
    JOIN_WITH_GRACE,
    DELAY,
    CALL_BEHIND_WINDOW,
    CALL_BEHIND_CACHE;

    private static final Duration SECOND = Duration.ofSeconds(1);

    KStream<String, String> behind(KStream<String, String> in, StreamsBuilder builder) {
        return switch (this) {
            case WINDOW ->
                results(in.groupByKey()
                        .windowedBy(TimeWindows.ofSizeWithNoGrace(SECOND))
                        .emitStrategy(EmitStrategy.onWindowClose())
                        .reduce(SkippingApp::sum));
            case SESSION ->
                results(in.groupByKey()
                        .windowedBy(SessionWindows.ofInactivityGapWithNoGrace(SECOND))
                        .emitStrategy(EmitStrategy.onWindowClose())
                        .reduce(SkippingApp::sum));
            case SLIDING_WINDOW ->
                results(in.groupByKey()
                        .windowedBy(SlidingWindows.ofTimeDifferenceWithNoGrace(SECOND))
                        .emitStrategy(EmitStrategy.onWindowClose())
                        .reduce(SkippingApp::sum));
            case SUPPRESSION ->
                in.toTable()
                        .suppress(Suppressed.untilTimeLimit(SECOND, Suppressed.BufferConfig.unbounded()))
                        .toStream();
            case CACHE -> in.groupByKey().reduce(SkippingApp::sum).toStream();
            case SUPPRESSED_WINDOW ->
                results(in.groupByKey()
                        .windowedBy(TimeWindows.ofSizeWithNoGrace(SECOND))
                        .reduce(SkippingApp::sum)
                        .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded())));
            case LEFT_JOIN ->
                in.leftJoin(
                        builder.stream("other"),
                        (left, right) -> left,
                        JoinWindows.ofTimeDifferenceWithNoGrace(SECOND));
            case JOIN_WITH_GRACE ->
                in.leftJoin(
                        builder.table(
                                "other",
                                Materialized.<String, String>as(
                                        Stores.persistentVersionedKeyValueStore("rows", Duration.ofDays(1)))),
                        (left, right) -> left,
                        Joined.<String, String, String>as("join").withGracePeriod(SECOND));
            case DELAY -> in.delay(Delayed.inEventTime(SECOND));
            case CALL_BEHIND_WINDOW -> called(WINDOW.behind(in, builder));
            case CALL_BEHIND_CACHE -> called(CACHE.behind(in, builder));
        };
    }

    private static KStream<String, String> results(KTable<Windowed<String>, String> table) {
        return table.toStream((window, value) -> window.key());
    }

    static KStream<String, String> called(KStream<String, String> in) {
        return in.mapValuesAsync(
                (key, value, call) -> CompletableFuture.completedFuture(value),
                Async.with(Serdes.String(), Serdes.String()));
    }
}
