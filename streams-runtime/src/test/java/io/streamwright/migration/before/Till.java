package io.streamwright.migration.before;

import java.time.Duration;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.EmitStrategy;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.SessionWindows;
import org.apache.kafka.streams.kstream.Suppressed;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.state.Stores;
import org.apache.kafka.streams.state.WindowStore;

/** A till's topology: customer visits, final turnovers, paid purchases with their customers, and a checksum of each customer's orders. */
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
        orders.groupBy((order, customer) -> KeyValue.pair(customer, order))
                .aggregate(
                        () -> "0",
                        (customer, order, sum) -> String.valueOf(Integer.parseInt(sum) + order.hashCode() % 1_000),
                        (customer, order, sum) -> String.valueOf(Integer.parseInt(sum) - order.hashCode() % 1_000),
                        Materialized.as("checksums"))
                .toStream()
                .to(prefix + "checksums");
    }
}
