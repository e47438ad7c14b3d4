package io.streamwright.change.deploy;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.runtime.StreamsApp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;

/** An application with named and unnamed stores, which any release can run. An order's value is its seller and its buyer. */
public final class OrderViews {
    static final List<String> OUTPUTS = List.of("-people", "-first", "-second", "-sums", "-latest", "-copy");

    private OrderViews() {}

    /**
     * Returns a version.
     *
     * @param person 0 to count the orders of sellers, and 1 to count those of buyers
     * @param copies whether it has a further store
     */
    static Topology of(String id, int person, boolean copies, Runnable forEachRow) {
        var builder = new StreamsBuilder();
        KTable<String, String> orders = builder.table(id + "-orders", Materialized.as("orders"));
        KStream<String, String> updates = orders.toStream();
        updates.groupByKey().reduce(String::concat).toStream().to(id + "-sums");
        updates.toTable().toStream().to(id + "-latest");
        for (String twin : List.of("-first", "-second")) {
            orders.groupBy((order, people) -> KeyValue.pair(twin, order))
                    .count()
                    .mapValues(count -> count.toString())
                    .toStream()
                    .to(id + twin);
        }
        orders.groupBy((order, people) -> {
                    forEachRow.run();
                    return KeyValue.pair(people.split(" ", 2)[person], order);
                })
                .count(Materialized.as("people-" + person))
                .mapValues(count -> count.toString())
                .toStream()
                .to(id + "-people");
        if (copies) {
            orders.mapValues(people -> people, Materialized.as("copy"))
                    .toStream()
                    .to(id + "-copy");
        }
        return builder.build();
    }

    /** Takes a file of settings, and the arguments of a version. Runs to the end of the input. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        var settings = new Properties();
        try (var file = Files.newBufferedReader(Path.of(arguments[0]))) {
            settings.load(file);
        }
        Topology version = of(
                settings.getProperty("application.id"),
                Integer.parseInt(arguments[1]),
                Boolean.parseBoolean(arguments[2]),
                () -> {});
        try (var app = new StreamsApp(version, settings)) {
            app.start();
            if (!app.awaitCaughtUp(Duration.ofMinutes(1))) {
                throw new IllegalStateException("the application has not caught up");
            }
        }
    }
}
