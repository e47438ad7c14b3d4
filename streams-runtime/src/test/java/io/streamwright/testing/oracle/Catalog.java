package io.streamwright.testing.oracle;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.collect.Maps;
import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.TableJoined;
import io.streamwright.processor.TimestampExtractor;
import io.streamwright.runtime.Violation;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import io.streamwright.testing.TestRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.utils.Bytes;

/**
 * Tables beside a generated topology: prices, and orders that refer to them. Some prices fail on their way into their table and
 * some in the join, and rows change again before a {@link Lifetime} replays those.
 */
final class Catalog {
    static final String PRICES = "prices";
    static final String ORDERS = "orders";
    static final String ROWS = "a table has the last row of each key of its topic";
    static final String JOINED = "a foreign-key join agrees with its tables";

    private static final String COSTS = "costs";
    private static final int KEYS = 6;

    private final Map<String, Long> prices = new TreeMap<>();
    private final Map<String, Long> orders = new TreeMap<>();
    private long changes;

    /** Adds the tables to a topology, and passes their updates to {@code output} with their names. */
    static void addTo(
            StreamsBuilder builder, BooleanSupplier isFixed, BiConsumer<String, KStream<String, Long>> output) {
        // A store that is loaded from its topic waits for a row that was accepted once, so the bug must not return for
        // it.
        Set<Object> accepted = new HashSet<>();
        TimestampExtractor picky = (record, partitionTime) -> {
            checkState(
                    isFixed.getAsBoolean()
                            || accepted.contains(record.value())
                            || !failsInItsTable((Long) record.value()),
                    "a planted failure");
            accepted.add(record.value());
            return record.timestamp();
        };
        KTable<String, Long> table = builder.table(PRICES, Consumed.with(picky), inMemory(PRICES));
        output.accept(PRICES, table.toStream());
        output.accept(
                COSTS,
                builder.table(ORDERS, inMemory(ORDERS))
                        .join(
                                table,
                                (Long product) -> "p" + product,
                                (product, price) -> {
                                    checkState(isFixed.getAsBoolean() || price % 10 != 2, "a planted failure");
                                    return price;
                                },
                                TableJoined.as(COSTS))
                        .toStream());
    }

    private static Materialized<String, Long, KeyValueStore<Bytes, byte[]>> inMemory(String name) {
        return Materialized.as(Stores.inMemoryKeyValueStore(name));
    }

    static boolean failsInItsTable(Long price) {
        return price != null && price % 10 == 1;
    }

    /** Returns updates and deletions of some rows. */
    List<ProducerRecord<String, Long>> change(Dice dice) {
        List<ProducerRecord<String, Long>> records = new ArrayList<>();
        for (int key = 0; key < KEYS; key++) {
            if (dice.oneIn(2)) {
                records.add(set(PRICES, prices, "p" + key, dice.oneIn(5) ? null : 10 * changes + dice.between(1, 4)));
            }
            if (!orders.containsKey("o" + key) || dice.oneIn(4)) {
                records.add(set(ORDERS, orders, "o" + key, dice.oneIn(5) ? null : (long) dice.between(0, KEYS - 1)));
            }
        }
        return records;
    }

    /** Returns an order of each product, whose results show the rows that the store has. */
    List<ProducerRecord<String, Long>> orderAll() {
        return LongStream.range(0, KEYS)
                .mapToObj(product -> set(ORDERS, orders, "last" + product, product))
                .toList();
    }

    private ProducerRecord<String, Long> set(String topic, Map<String, Long> rows, String key, Long value) {
        rows.compute(key, (any, old) -> value);
        return new ProducerRecord<>(topic, null, 1_000 + changes++, key, value);
    }

    void check(List<TestRecord<String, Long>> output) {
        require(ROWS, PRICES, output, prices);
        require(
                JOINED,
                COSTS,
                output,
                Maps.filterValues(
                        Maps.transformValues(orders, product -> prices.get("p" + product)), Objects::nonNull));
    }

    /** Fails unless the last updates of a node are these rows. */
    static void require(String property, String node, List<TestRecord<String, Long>> output, Map<String, Long> rows) {
        Map<String, Long> latest = new TreeMap<>();
        RandomTopology.eventsOf(node, output)
                .forEach(event -> latest.compute(event.key(), (key, old) -> event.value()));
        if (!latest.equals(rows)) {
            throw new Violation(property, node + " has " + latest + ", not " + rows);
        }
    }
}
