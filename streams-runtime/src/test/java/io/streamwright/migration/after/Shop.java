package io.streamwright.migration.after;

import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.TimeWindows;
import java.time.Duration;

/** A shop's topology: purchases per article, spending per customer in ten-second windows, and customers' locations. */
public final class Shop {
    private Shop() {}

    /** Adds the topology, whose topics begin with a prefix. */
    public static void addTo(StreamsBuilder builder, String prefix) {
        KStream<String, String> purchases = builder.stream(prefix + "purchases");
        purchases
                .groupBy((customer, article) -> article)
                .count(Materialized.as("by-article"))
                .toStream()
                .mapValues(String::valueOf)
                .to(prefix + "by-article");
        purchases
                .groupByKey()
                .windowedBy(TimeWindows.ofSizeAndGrace(Duration.ofSeconds(10), Duration.ofSeconds(10)))
                .count(Materialized.as("by-time"))
                .toStream(
                        (window, count) -> window.key() + " " + window.window().start())
                .mapValues(String::valueOf)
                .to(prefix + "by-time");
        KTable<String, String> names = builder.table(prefix + "names");
        KTable<String, String> cities = builder.table(prefix + "cities");
        names.join(cities, (name, city) -> name + " in " + city, Materialized.as("homes"))
                .toStream()
                .to(prefix + "homes");
    }
}
