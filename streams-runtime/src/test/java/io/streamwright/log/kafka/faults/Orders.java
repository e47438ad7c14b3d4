package io.streamwright.log.kafka.faults;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.kstream.GlobalKTable;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import java.util.List;
import java.util.Properties;

/**
 * An application in which any lost or repeated record shows. Each order has a number as its key, which no other order has, and a name in a global
 * table. It is copied with that name, kept in a table, and added to the sum of its group, behind a repartition.
 *
 * @param id the application id, which is a part of the names of all its topics
 * @param hasSourceTable whether the table of the orders is restored from the input, and has no changelog
 */
record Orders(String id, boolean hasSourceTable) {
    static final int PARTITIONS = 4;
    static final String ROWS = "rows";
    static final String SUMS = "sums";
    static final String NAMES = "names";

    /** Many, so that few records of a changelog are replaced by later ones. */
    private static final int GROUPS = 3_001;

    String input() {
        return "orders." + id;
    }

    String names() {
        return "names." + id;
    }

    String copies() {
        return "copies." + id;
    }

    String totals() {
        return "totals." + id;
    }

    List<String> userTopics() {
        return List.of(input(), names(), copies(), totals());
    }

    String repartition() {
        return id + "-groups-repartition";
    }

    String changelog(String store) {
        return id + "-" + store + "-changelog";
    }

    static String groupOf(String key) {
        return Integer.toString(Integer.parseInt(key) % GROUPS);
    }

    static String add(String sum, String amount) {
        return Long.toString(Long.parseLong(sum) + Long.parseLong(amount));
    }

    Topology topology() {
        var builder = new StreamsBuilder();
        GlobalKTable<String, String> names = builder.globalTable(names(), Materialized.as(NAMES));
        KStream<String, String> orders;
        if (hasSourceTable) {
            orders = builder.<String, String>table(input(), Materialized.as(ROWS))
                    .toStream();
        } else {
            orders = builder.stream(input());
            orders.toTable(Materialized.as(ROWS));
        }
        orders.leftJoin(names, (key, amount) -> key, (amount, name) -> amount + " " + name)
                .to(copies());
        orders.groupBy((key, amount) -> groupOf(key), Grouped.as("groups"))
                .reduce(Orders::add, Materialized.as(SUMS))
                .toStream()
                .to(totals());
        var optimization = new Properties();
        optimization.put("topology.optimization", hasSourceTable ? "all" : "none");
        return builder.build(optimization);
    }
}
