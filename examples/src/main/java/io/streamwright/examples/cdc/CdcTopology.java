package io.streamwright.examples.cdc;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.json.JsonSerde;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.TableJoined;
import io.streamwright.state.KeyValueStore;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;

/** Two versions of a shop's views. Stores, joins and groupings have names, so that a new operator renames nothing. */
final class CdcTopology {
    static final Table<Order> ORDERS = new Table<>("shop.orders", JsonSerde.strict(Order.class));
    static final Table<Customer> CUSTOMERS = new Table<>("shop.customers", JsonSerde.strict(Customer.class));
    static final Table<Product> PRODUCTS = new Table<>("shop.products", JsonSerde.strict(Product.class));
    static final Table<Sale> SALES = new Table<>("sales-by-order", new JsonSerde<>(Sale.class));
    static final Table<Long> REVENUE = new Table<>("revenue-by-country", new JsonSerde<>(Long.class));

    private CdcTopology() {}

    /** Joins each order with its product and its customer. */
    static Topology firstVersion() {
        var builder = new StreamsBuilder();
        publish(sales(builder), SALES);
        return builder.build();
    }

    /** Adds the revenue of each country. Deploying it fills that view from the store {@code sales}. */
    static Topology secondVersion() {
        var builder = new StreamsBuilder();
        KTable<String, Sale> sales = sales(builder);
        publish(sales, SALES);
        publish(revenue(sales), REVENUE);
        return builder.build();
    }

    private static KTable<String, Sale> sales(StreamsBuilder builder) {
        KTable<String, Order> orders = builder.table(ORDERS.topic(), store("orders", ORDERS.serde()));
        KTable<String, Product> products = builder.table(PRODUCTS.topic(), store("products", PRODUCTS.serde()));
        KTable<String, Customer> customers = builder.table(CUSTOMERS.topic(), store("customers", CUSTOMERS.serde()));
        KTable<String, PricedOrder> priced = orders.join(
                products,
                Order::productId,
                (order, product) -> new PricedOrder(order.customerId(), order.quantity() * product.priceCents()),
                TableJoined.as("with-product"),
                store("priced-orders", new JsonSerde<>(PricedOrder.class)));
        return priced.join(
                customers,
                PricedOrder::customerId,
                (order, customer) -> new Sale(customer.country(), order.cents()),
                TableJoined.as("with-customer"),
                store("sales", SALES.serde()));
    }

    private static KTable<String, Long> revenue(KTable<String, Sale> sales) {
        return sales.groupBy(
                        (_, sale) -> KeyValue.pair(sale.country(), sale.cents()),
                        Grouped.with("by-country", Serdes.String(), Serdes.Long()))
                .reduce(Long::sum, (sum, cents) -> sum - cents, store("revenue", Serdes.Long()));
    }

    private static <V> Materialized<String, V, KeyValueStore<Bytes, byte[]>> store(String name, Serde<V> serde) {
        return Materialized.<String, V, KeyValueStore<Bytes, byte[]>>as(name)
                .withKeySerde(Serdes.String())
                .withValueSerde(serde);
    }

    private static <V> void publish(KTable<String, V> view, Table<V> output) {
        view.toStream().to(output.topic(), Produced.with(Serdes.String(), output.serde()));
    }

    record Order(String customerId, String productId, int quantity) {}

    record Customer(String country) {}

    record Product(long priceCents) {}

    record PricedOrder(String customerId, long cents) {}

    record Sale(String country, long cents) {}
}
