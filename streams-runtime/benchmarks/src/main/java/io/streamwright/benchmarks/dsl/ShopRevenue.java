package io.streamwright.benchmarks.dsl;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.benchmarks.data.Json;
import io.streamwright.benchmarks.data.Shop;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import java.util.List;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;

/** Sums the orders of a {@link Shop} by region and category, behind two foreign-key joins. */
public final class ShopRevenue {
    private static final Serde<Long> LONG = Serdes.Long();

    private ShopRevenue() {}

    /** Adds the query. Its inputs are the topics of orders, products and customers, in that order. */
    public static void addTo(StreamsBuilder builder, List<String> inputs, String output) {
        KTable<Long, Shop.Order> orders = table(builder, inputs.get(0), Shop.Order.class);
        KTable<Long, Shop.Product> products = table(builder, inputs.get(1), Shop.Product.class);
        KTable<Long, Shop.Customer> customers = table(builder, inputs.get(2), Shop.Customer.class);
        orders.join(
                        products,
                        order -> order.product(),
                        Shop.Item::new,
                        Materialized.with(LONG, Json.serde(Shop.Item.class)))
                .leftJoin(
                        customers,
                        item -> item.order().customer(),
                        Shop.Item::soldTo,
                        Materialized.with(LONG, Json.serde(Shop.Sale.class)))
                .groupBy((order, sale) -> KeyValue.pair(sale.group(), sale.cents()), Grouped.with(LONG, LONG))
                .reduce(Long::sum, (sum, cents) -> sum - cents)
                .toStream()
                .to(output, Produced.with(LONG, LONG));
    }

    private static <V> KTable<Long, V> table(StreamsBuilder builder, String topic, Class<V> type) {
        return builder.table(topic, Consumed.with(LONG, Json.serde(type)));
    }
}
