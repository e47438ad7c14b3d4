package io.streamwright.harness.chaos;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.TableJoined;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.state.KeyValueStore;
import java.util.Map;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;

/** An instance that stores the {@link OrderTables}. Its second version adds a sum by customer and a foreign-key join. */
final class OrderViews {
    private OrderViews() {}

    /** Runs with default settings. The arguments are the version, the application id, the brokers and the state directory. */
    public static void main(String[] arguments) {
        var config = new StreamsConfig(Map.of(
                StreamsConfig.APPLICATION_ID_CONFIG, arguments[1],
                StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, arguments[2],
                StreamsConfig.STATE_DIR_CONFIG, arguments[3],
                StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.IntegerSerde.class,
                StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.StringSerde.class));
        new StreamsApp(topology(Integer.parseInt(arguments[0]), arguments[1]), config).runUntilShutdown();
    }

    static String sumsTopic(String applicationId) {
        return "sums-of-" + applicationId;
    }

    static String joinedTopic(String applicationId) {
        return "joined-of-" + applicationId;
    }

    private static Topology topology(int version, String applicationId) {
        var builder = new StreamsBuilder();
        KTable<Integer, String> orders = builder.table(OrderTables.ORDERS, Materialized.as("orders"));
        KTable<Integer, String> customers = builder.table(OrderTables.CUSTOMERS, Materialized.as("customers"));
        if (version == 2) {
            orders.groupBy(
                            (id, order) -> KeyValue.pair(customerOf(order), centsOf(order)),
                            Grouped.with("by-customer", Serdes.Integer(), Serdes.Long()))
                    .reduce(
                            Long::sum,
                            (sum, cents) -> sum - cents,
                            Materialized.<Integer, Long, KeyValueStore<Bytes, byte[]>>as("sums")
                                    .withValueSerde(Serdes.Long()))
                    .toStream()
                    .mapValues(sum -> sum == null || sum == 0 ? null : sum.toString())
                    .to(sumsTopic(applicationId));
            orders.join(
                            customers,
                            OrderViews::customerOf,
                            (order, name) -> order + "," + name,
                            TableJoined.as("with-customer"),
                            Materialized.as("joined"))
                    .toStream()
                    .to(joinedTopic(applicationId));
        }
        return builder.build();
    }

    private static int customerOf(String order) {
        return Integer.parseInt(order, 0, order.indexOf(','), 10);
    }

    private static long centsOf(String order) {
        return Long.parseLong(order, order.indexOf(',') + 1, order.length(), 10);
    }
}
