package io.streamwright.examples.quakes;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KGroupedStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.Suppressed.BufferConfig;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.kstream.Windowed;
import io.streamwright.kstream.WindowedSerdes;
import io.streamwright.state.SessionStore;
import io.streamwright.state.WindowStore;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;

/** The topology that aggregates each region's earthquakes by day and by session. */
final class QuakesTopology {
    static final String APPLICATION_ID = "quakes";
    /** CSV lines in the order in which the quakes were reported, keyed by region. */
    static final String LINES = "quakes-by-region";
    /** Updates of the strongest quake, keyed by region and day. */
    static final String STRONGEST = "strongest-of-days";
    /** Sessions of quakes at most {@link #GAP} apart, keyed by region and session window. */
    static final String SWARMS = "swarms";
    /** The number of quakes per region and day, emitted once when the window closes. */
    static final String FINAL_COUNTS = "final-counts";

    static final List<String> TOPICS = List.of(LINES, STRONGEST, SWARMS, FINAL_COUNTS);

    static final Duration DAY = Duration.ofDays(1);
    /** The grace period: quakes are reported up to a week late. */
    static final Duration GRACE = Duration.ofDays(7);
    /** A shorter grace period, so that final counts are not delayed by a week. */
    static final Duration GRACE_OF_FINAL_COUNTS = Duration.ofDays(1);

    static final Duration GAP = Duration.ofHours(1);

    static final Serde<Windowed<String>> REGION_AND_DAY =
            WindowedSerdes.timeWindowedSerdeFrom(String.class, DAY.toMillis());
    static final Serde<Windowed<String>> REGION_AND_TIME = WindowedSerdes.sessionWindowedSerdeFrom(String.class);

    private static final Serde<Quake> QUAKE = new QuakeSerde();

    private QuakesTopology() {}

    static Topology topology() {
        StreamsBuilder builder = new StreamsBuilder();
        KGroupedStream<String, Quake> quakes = builder.stream(
                        LINES,
                        Consumed.with(Serdes.String(), QUAKE)
                                .withTimestampExtractor((line, _) -> ((Quake) line.value()).timeMs()))
                .groupByKey(Grouped.with(Serdes.String(), QUAKE));

        quakes.windowedBy(TimeWindows.ofSizeAndGrace(DAY, GRACE))
                .reduce(
                        Quake::stronger,
                        Materialized.<String, Quake, WindowStore<Bytes, byte[]>>as("strongest")
                                .withKeySerde(Serdes.String())
                                .withValueSerde(QUAKE))
                .toStream()
                .to(STRONGEST, Produced.with(REGION_AND_DAY, QUAKE));

        quakes.windowedBy(SessionWindows.ofInactivityGapAndGrace(GAP, GRACE))
                .aggregate(
                        () -> Swarm.NONE,
                        (_, quake, swarm) -> swarm.plus(quake),
                        (_, one, other) -> one.plus(other),
                        Materialized.<String, Swarm, SessionStore<Bytes, byte[]>>as("swarms")
                                .withKeySerde(Serdes.String())
                                .withValueSerde(Swarm.serde()))
                .toStream()
                .to(SWARMS, Produced.with(REGION_AND_TIME, Swarm.serde()));

        quakes.windowedBy(TimeWindows.ofSizeAndGrace(DAY, GRACE_OF_FINAL_COUNTS))
                .count(Materialized.as("counts"))
                .suppress(Suppressed.untilWindowCloses(BufferConfig.unbounded()))
                .toStream()
                .to(FINAL_COUNTS, Produced.with(REGION_AND_DAY, Serdes.Long()));
        return builder.build();
    }
}
