package io.streamwright.released;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.JoinWindows;
import io.streamwright.kstream.Joined;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.SlidingWindows;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.kstream.ValueJoiner;
import io.streamwright.kstream.Windowed;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.Record;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import io.streamwright.state.WindowStore;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.function.BiConsumer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;

/**
 * The topology that wrote the stored directories, with every kind of store. The order of its operators must not
 * change: generated store and topic names depend on it.
 */
final class ReleasedTopology {
    static final int KEYS = 40;
    static final Serde<String> STRING = Serdes.String();
    static final List<String> INPUTS = List.of("clicks", "payments", "customers", "orders", "prices");
    static final List<String> TABLE_OUTPUTS = List.of("o-counts", "o-ttl", "o-reduce", "o-fk", "o-tt", "o-city");
    static final List<String> STREAM_OUTPUTS = List.of(
            "o-final",
            "o-closed",
            "o-sessions",
            "o-sliding",
            "o-distinct",
            "o-joined",
            "o-ss",
            "o-versioned",
            "o-seen");

    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration TEN_SECONDS = Duration.ofSeconds(10);

    private ReleasedTopology() {}

    static Topology build(Properties config) {
        return build(config, (latestOrders, customers) -> {});
    }

    /** Builds a later version, which adds operators to the tables of the latest orders and of the customers. */
    static Topology build(Properties config, BiConsumer<KTable<String, String>, KTable<String, String>> addViews) {
        StreamsBuilder builder = new StreamsBuilder();
        KStream<String, String> clicks = builder.stream("clicks", Consumed.with(STRING, STRING));
        KStream<String, String> payments = builder.stream("payments", Consumed.with(STRING, STRING));
        KStream<String, String> orders = builder.stream("orders", Consumed.with(STRING, STRING));
        KTable<String, String> customers =
                builder.table("customers", Consumed.with(STRING, STRING), Materialized.as("customers"));
        addAggregations(clicks);
        clicks.leftJoin(payments, joinWith("+"), JoinWindows.ofTimeDifferenceAndGrace(TEN_SECONDS, TEN_SECONDS))
                .to("o-ss");
        orders.join(customers, joinWith("/")).to("o-joined");
        KTable<String, String> prices = builder.table(
                "prices", Materialized.as(Stores.persistentVersionedKeyValueStore("prices", Duration.ofDays(3))));
        orders.leftJoin(
                        prices,
                        joinWith("$"),
                        Joined.<String, String, String>as("priced").withGracePeriod(TEN_SECONDS))
                .to("o-versioned");
        KTable<String, String> latest = orders.toTable(Materialized.as("latest"));
        addTableOperators(latest, customers);
        builder.addStateStore(Stores.windowStoreBuilder(
                Stores.persistentWindowStore("seen", Duration.ofDays(3), MINUTE, false), STRING, STRING));
        payments.process(InitialsPerMinute::new, "seen").to("o-seen");
        addViews.accept(latest, customers);
        return builder.build(config);
    }

    private static void addAggregations(KStream<String, String> clicks) {
        clicks.groupByKey()
                .count(Materialized.as("counts"))
                .toStream()
                .mapValues(String::valueOf)
                .to("o-counts");
        clicks.groupByKey()
                .count(Materialized.<String, Long, KeyValueStore<Bytes, byte[]>>as("ttl")
                        .withTimeToLive(Duration.ofDays(2)))
                .toStream()
                .mapValues(String::valueOf)
                .to("o-ttl");
        clicks.groupByKey()
                .reduce(
                        (all, next) -> all.length() > 60 ? next : all + next,
                        Materialized.as(Stores.inMemoryKeyValueStore("reduced")))
                .toStream()
                .to("o-reduce");
        clicks.groupByKey()
                .windowedBy(TimeWindows.ofSizeAndGrace(MINUTE, TEN_SECONDS))
                .count(Materialized.as("tumbling"))
                .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
                .toStream((key, count) -> keyAndStart(key))
                .mapValues(String::valueOf)
                .to("o-final");
        clicks.groupByKey()
                .windowedBy(TimeWindows.ofSizeAndGrace(MINUTE, TEN_SECONDS).advanceBy(Duration.ofSeconds(30)))
                .emitStrategy(EmitStrategy.onWindowClose())
                .count(Materialized.as("hopping"))
                .toStream((key, count) -> keyAndStart(key))
                .mapValues(String::valueOf)
                .to("o-closed");
        clicks.groupByKey()
                .windowedBy(SessionWindows.ofInactivityGapAndGrace(TEN_SECONDS, TEN_SECONDS))
                .emitStrategy(EmitStrategy.onWindowClose())
                .count(Materialized.as("sessions"))
                .toStream((key, count) -> keyAndStart(key) + "-" + key.window().end())
                .mapValues(String::valueOf)
                .to("o-sessions");
        clicks.groupByKey()
                .windowedBy(SlidingWindows.ofTimeDifferenceAndGrace(TEN_SECONDS, TEN_SECONDS))
                .emitStrategy(EmitStrategy.onWindowClose())
                .count(Materialized.as("sliding"))
                .toStream((key, count) -> keyAndStart(key))
                .mapValues(String::valueOf)
                .to("o-sliding");
        clicks.distinct(Duration.ofMinutes(3)).to("o-distinct");
    }

    private static void addTableOperators(KTable<String, String> latest, KTable<String, String> customers) {
        latest.join(
                        customers,
                        order -> "k" + Math.floorMod(order.hashCode(), KEYS),
                        joinWith("~"),
                        Materialized.as("fk"))
                .toStream()
                .to("o-fk");
        latest.outerJoin(customers, joinWith("&"), Materialized.as("tt"))
                .toStream()
                .to("o-tt");
        customers
                .groupBy((key, city) -> KeyValue.pair(city.substring(0, 2), "1"), Grouped.as("by-city"))
                .count(Materialized.as("cities"))
                .toStream()
                .mapValues(String::valueOf)
                .to("o-city");
    }

    private static String keyAndStart(Windowed<String> key) {
        return key.key() + "@" + key.window().start();
    }

    private static ValueJoiner<String, String, String> joinWith(String separator) {
        return (left, right) -> left + separator + right;
    }

    /** Collects the first letters of a key's values in a window store. */
    private static final class InitialsPerMinute extends ContextualProcessor<String, String, String, String> {
        @Override
        public void process(Record<String, String> record) {
            WindowStore<String, String> store = context().getStateStore("seen");
            long windowStart = record.timestamp() / MINUTE.toMillis() * MINUTE.toMillis();
            String before = store.fetch(record.key(), windowStart);
            String initials = (before == null ? "" : before) + record.value().charAt(0);
            store.put(record.key(), initials, windowStart);
            context().forward(record.withValue(initials));
        }
    }
}
