package io.streamwright.examples.cdc;

import static io.streamwright.examples.cdc.CdcTopology.CUSTOMERS;
import static io.streamwright.examples.cdc.CdcTopology.ORDERS;
import static io.streamwright.examples.cdc.CdcTopology.PRODUCTS;

import io.streamwright.examples.cdc.CdcTopology.Customer;
import io.streamwright.examples.cdc.CdcTopology.Order;
import io.streamwright.examples.cdc.CdcTopology.Product;
import io.streamwright.log.LogClient;
import io.streamwright.log.TopicWriter;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes insertions, updates and deletions, as a connector would capture them from a shop's database. */
final class ShopChanges {
    private static final List<String> COUNTRIES = List.of("Brazil", "Canada", "France", "India", "Japan", "Kenya");
    private static final int ORDER_IDS = 5_000;
    private static final int CUSTOMER_IDS = 100;
    private static final int PRODUCT_IDS = 20;
    private static final int CHANGES_PER_DELETION = 10;

    private ShopChanges() {}

    /** Continues the changes of earlier runs. Customers and products change less often than orders. */
    static void write(LogClient log, int orderChanges) {
        write(log, PRODUCTS, PRODUCT_IDS, orderChanges / 50, random -> new Product(random.nextLong(100, 10_000)));
        write(
                log,
                CUSTOMERS,
                CUSTOMER_IDS,
                orderChanges / 10,
                random -> new Customer(COUNTRIES.get(random.nextInt(COUNTRIES.size()))));
        write(
                log,
                ORDERS,
                ORDER_IDS,
                orderChanges,
                random -> new Order(id(random, CUSTOMER_IDS), id(random, PRODUCT_IDS), random.nextInt(1, 6)));
    }

    private static <V> void write(
            LogClient log, Table<V> table, int ids, int changes, Function<SplittableRandom, V> row) {
        try (TopicWriter<String, V> writer = TopicWriter.open(
                log, table.topic(), new StringSerializer(), table.serde().serializer(), table.topic() + "-writer")) {
            long before = writer.committedPosition().map(Long::parseLong).orElse(0L);
            var random = new SplittableRandom(before);
            for (int change = 0; change < changes; change++) {
                writer.write(id(random, ids), random.nextInt(CHANGES_PER_DELETION) == 0 ? null : row.apply(random));
            }
            writer.commit(Long.toString(before + changes));
        }
    }

    private static String id(SplittableRandom random, int ids) {
        return Integer.toString(random.nextInt(ids));
    }
}
