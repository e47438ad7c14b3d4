package io.streamwright.migration.after;

import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.JoinWindows;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.state.Stores;
import io.streamwright.state.WindowStore;
import java.time.Duration;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;

/** A till's topology: customer visits, final turnovers, and paid purchases with their customers. */
public final class Till {
    private static final Duration TEN = Duration.ofSeconds(10);

    private Till() {}

    /** Adds the topology, whose topics begin with a prefix. */
    public static void addTo(StreamsBuilder builder, String prefix) {
        KStream<String, String> purchases = builder.stream(prefix + "purchases");
        purchases
                .groupByKey()
                .windowedBy(SessionWindows.ofInactivityGapAndGrace(TEN, TEN))
                .reduce((first, second) -> first + "," + second, Materialized.as("visits"))
                .toStream((session, articles) -> session.key() + " "
                        + session.window().start() + "-" + session.window().end())
                .to(prefix + "visits");
        purchases
                .groupByKey()
                .windowedBy(TimeWindows.ofSizeAndGrace(TEN, TEN))
                .count(Materialized.<String, Long, WindowStore<Bytes, byte[]>>as("turnover")
                        .withKeySerde(Serdes.String())
                        .withValueSerde(Serdes.Long()))
                .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded())
                        .withName("waiting"))
                .toStream(
                        (window, count) -> window.key() + " " + window.window().start())
                .mapValues(String::valueOf)
                .to(prefix + "turnover");
        purchases
                .groupByKey()
                .windowedBy(TimeWindows.ofSizeAndGrace(TEN, TEN))
                .emitStrategy(EmitStrategy.onWindowClose())
                .count(Materialized.<String, Long, WindowStore<Bytes, byte[]>>as("turnover-at-close")
                        .withRetention(Duration.ofMinutes(5))
                        .withCachingDisabled())
                .toStream(
                        (window, count) -> window.key() + " " + window.window().start())
                .mapValues(String::valueOf)
                .to(prefix + "turnover-at-close");
        KStream<String, String> payments = builder.stream(prefix + "payments");
        purchases
                .leftJoin(
                        payments,
                        (article, payment) -> article + " paid by " + payment,
                        JoinWindows.ofTimeDifferenceAndGrace(TEN, TEN))
                .to(prefix + "paid");
        KTable<String, String> names = builder.table(
                prefix + "names",
                Materialized.as(Stores.persistentVersionedKeyValueStore("names", Duration.ofMinutes(5))));
        purchases.join(names, (article, name) -> name + " has " + article).to(prefix + "bought");
        KTable<String, String> orders = builder.table(prefix + "orders");
        KTable<String, String> cities = builder.table(prefix + "cities");
        orders.join(cities, customer -> customer, (customer, city) -> customer + " in " + city, Materialized.as("sent"))
                .toStream()
                .to(prefix + "sent");
    }
}
