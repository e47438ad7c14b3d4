package io.streamwright.testing.oracle;

import io.streamwright.kstream.CogroupedKStream;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.KGroupedStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.SlidingWindows;
import io.streamwright.kstream.TimeWindow;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.kstream.Windowed;
import io.streamwright.kstream.Windows;
import io.streamwright.processor.StateStore;
import io.streamwright.testing.oracle.Batch.Event;
import io.streamwright.testing.oracle.Batch.RowKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serde;

/** The windows of a generated topology. All its aggregations share them, so that their tables can be joined. */
record WindowShape(Kind kind, int sizeMs, int advanceMs, Serde<AtomicLong> sums) {
    enum Kind {
        TUMBLING,
        HOPPING,
        SLIDING,
        SESSION,
        UNEVEN
    }

    static WindowShape draw(Dice dice, Serde<AtomicLong> sums) {
        Kind kind = dice.pick(List.of(Kind.values()));
        int sizeMs = dice.between(2, 8);
        return new WindowShape(kind, sizeMs, kind == Kind.HOPPING ? dice.between(sizeMs / 2, sizeMs) : sizeMs, sums);
    }

    Map<RowKey, Long> sum(List<Event> events) {
        return Batch.sum(events, event -> windowsOf(event, events));
    }

    Map<RowKey, Long> newestTimestamps(List<Event> events) {
        Map<RowKey, Long> newest = new HashMap<>();
        events.forEach(
                event -> windowsOf(event, events).forEach(key -> newest.merge(key, event.timestamp(), Math::max)));
        return newest;
    }

    private Stream<RowKey> windowsOf(Event event, List<Event> all) {
        return switch (kind) {
            case TUMBLING, HOPPING -> Batch.hoppingWindows(event, sizeMs, advanceMs);
            case SLIDING -> Batch.slidingWindows(event, all, sizeMs);
            case SESSION -> Stream.of(Batch.session(event, all, sizeMs));
            case UNEVEN -> Stream.of(uneven(event.key(), event.timestamp()));
        };
    }

    <K> KTable<Windowed<K>, AtomicLong> sum(
            KGroupedStream<K, Long> records, Duration grace, EmitStrategy emission, boolean cached) {
        if (kind == Kind.SESSION) {
            return records.windowedBy(sessions(grace))
                    .emitStrategy(emission)
                    .aggregate(AtomicLong::new, UserCode::add, UserCode::merge, store(cached));
        }
        return (kind == Kind.SLIDING ? records.windowedBy(sliding(grace)) : records.windowedBy(fixed(grace)))
                .emitStrategy(emission)
                .aggregate(AtomicLong::new, UserCode::add, store(cached));
    }

    KTable<Windowed<String>, AtomicLong> sum(
            CogroupedKStream<String, AtomicLong> records, Duration grace, boolean cached) {
        if (kind == Kind.SESSION) {
            return records.windowedBy(sessions(grace)).aggregate(AtomicLong::new, UserCode::merge, store(cached));
        }
        return (kind == Kind.SLIDING ? records.windowedBy(sliding(grace)) : records.windowedBy(fixed(grace)))
                .aggregate(AtomicLong::new, store(cached));
    }

    <K, S extends StateStore> Materialized<K, AtomicLong, S> store(boolean cached) {
        Materialized<K, AtomicLong, S> store = Materialized.with(null, sums);
        return cached ? store : store.withCachingDisabled();
    }

    @Override
    public String toString() {
        return kind + "(" + sizeMs + (kind == Kind.HOPPING ? " by " + advanceMs : "") + ")";
    }

    private SessionWindows sessions(Duration grace) {
        return SessionWindows.ofInactivityGapAndGrace(Duration.ofMillis(sizeMs), grace);
    }

    private SlidingWindows sliding(Duration grace) {
        return SlidingWindows.ofTimeDifferenceAndGrace(Duration.ofMillis(sizeMs), grace);
    }

    boolean isTumblingOrHopping() {
        return kind == Kind.TUMBLING || kind == Kind.HOPPING;
    }

    Windows<TimeWindow> fixed(Duration grace) {
        if (kind != Kind.UNEVEN) {
            return TimeWindows.ofSizeAndGrace(Duration.ofMillis(sizeMs), grace).advanceBy(Duration.ofMillis(advanceMs));
        }
        return new Windows<>() {
            @Override
            public Map<Long, TimeWindow> windowsFor(long timestamp) {
                RowKey window = uneven("", timestamp);
                return Map.of(window.startMs(), new TimeWindow(window.startMs(), window.endMs()));
            }

            @Override
            public long size() {
                return sizeMs;
            }

            @Override
            public long gracePeriodMs() {
                return grace.toMillis();
            }
        };
    }

    /** Windows that are shorter and longer than the nominal size by turns. */
    private RowKey uneven(String key, long timestamp) {
        long pairMs = timestamp - timestamp % (2L * sizeMs);
        long cutMs = pairMs + sizeMs / 2;
        return timestamp < cutMs ? new RowKey(key, pairMs, cutMs) : new RowKey(key, cutMs, pairMs + 2L * sizeMs);
    }
}
