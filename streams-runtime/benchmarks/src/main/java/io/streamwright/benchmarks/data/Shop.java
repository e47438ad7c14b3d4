package io.streamwright.benchmarks.data;

import com.google.common.primitives.Longs;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/**
 * The captured changes of a shop's orders, products and customers, as JSON. A step is an input record.
 *
 * <p>The first three tenths insert all rows, with ten orders for each product and customer. The rest change random rows.
 * One change in ten deletes its order or customer, and a later change inserts it again. Products are never deleted: an
 * inner join of Kafka Streams can keep a stale result if its right row is missing.
 */
public record Shop(int records) implements Dataset {
    private static final int ORDERS_PER_PARENT = 10;
    private static final int CATEGORIES = 50;
    private static final int REGIONS = 200;

    @Override
    public void generate(Sink first, Sink second) {
        changes(Table.ORDERS).forEach(change -> change.write(order(change), first));
        changes(Table.PRODUCTS).forEach(change -> change.write(Optional.of(product(change)), second));
    }

    @Override
    public void generateThird(Sink third) {
        changes(Table.CUSTOMERS).forEach(change -> change.write(customer(change), third));
    }

    private Stream<Change> changes(Table table) {
        return IntStream.range(0, records).mapToObj(this::change).filter(change -> change.table == table);
    }

    /** Returns the number of products, which is also that of customers. */
    private int parents() {
        return records / 4 / ORDERS_PER_PARENT;
    }

    private Change change(int index) {
        int parents = parents();
        int rows = (2 + ORDERS_PER_PARENT) * parents;
        int row = index < rows ? index : Draws.below(rows, ~index);
        if (row < 2 * parents) {
            return new Change(index, row, row < parents ? Table.PRODUCTS : Table.CUSTOMERS, row % parents);
        }
        return new Change(index, row, Table.ORDERS, row - 2L * parents);
    }

    private Optional<Order> order(Change change) {
        return change.unlessDeleted(new Order(
                change.id,
                change.rarelyNew(parents(), 0),
                change.rarelyNew(parents(), 1),
                1 + change.draw(20, 2),
                change.id + " Harbour Street",
                change.timeMs()));
    }

    private static Product product(Change change) {
        return new Product(
                change.id,
                "Product " + change.id,
                change.rarelyNew(CATEGORIES, 0),
                1 + change.draw(10_000, 1),
                change.timeMs());
    }

    private static Optional<Customer> customer(Change change) {
        return change.unlessDeleted(new Customer(
                change.id, "customer" + change.id + "@example.com", change.rarelyNew(REGIONS, 0), change.timeMs()));
    }

    @Override
    public long steps() {
        return records;
    }

    /** Compares the last sum of each group with a query of the final tables. A group that has lost all its orders has the sum 0. */
    @Override
    public long check(Iterable<ConsumerRecord<byte[], byte[]>> output) {
        var found = new ResultDigest();
        for (ConsumerRecord<byte[], byte[]> record : output) {
            found.update(record.key(), Longs.fromByteArray(record.value()) == 0 ? null : record.value());
        }
        Change[] products = lastChanges(Table.PRODUCTS, parents());
        Change[] customers = lastChanges(Table.CUSTOMERS, parents());
        Map<Long, Long> sums = new HashMap<>();
        Stream.of(lastChanges(Table.ORDERS, ORDERS_PER_PARENT * parents()))
                .flatMap(change -> order(change).stream())
                .map(order -> new Item(order, product(products[(int) order.product]))
                        .soldTo(customer(customers[(int) order.customer]).orElse(null)))
                .forEach(sale -> sums.merge(sale.group(), sale.cents, Long::sum));
        var expected = new ResultDigest();
        sums.forEach((group, cents) -> expected.add(Longs.toByteArray(group), Longs.toByteArray(cents)));
        found.verifyEqualTo(expected);
        return records;
    }

    private Change[] lastChanges(Table table, int rows) {
        Change[] byId = new Change[rows];
        changes(table).forEach(change -> byId[(int) change.id] = change);
        return byId;
    }

    public record Order(long id, long product, long customer, int quantity, String address, long updatedMs) {}

    public record Product(long id, String name, int category, int cents, long updatedMs) {}

    public record Customer(long id, String email, int region, long updatedMs) {}

    /** The result of the first join. */
    public record Item(Order order, Product product) {
        /** The orders of deleted customers have a region of their own. */
        public Sale soldTo(@Nullable Customer customer) {
            return new Sale(
                    order.id,
                    customer == null ? REGIONS : customer.region,
                    product.category,
                    (long) order.quantity * product.cents);
        }
    }

    /** The result of the second join. */
    public record Sale(long order, int region, int category, long cents) {
        public long group() {
            return (long) region * CATEGORIES + category;
        }
    }

    private enum Table {
        ORDERS,
        PRODUCTS,
        CUSTOMERS
    }

    /** The input record at {@code index}, whose row was first inserted by the record at {@code firstIndex}. */
    private record Change(int index, int firstIndex, Table table, long id) {
        // A change has a random number for each of three columns, and one that decides its kind.
        private static final int KIND = 3;
        private static final long DRAWS = 4;

        int draw(int bound, int column) {
            return Draws.below(bound, DRAWS * index + column);
        }

        /** Returns the column's first value, or a new one for one change in ten. */
        int rarelyNew(int bound, int column) {
            return Draws.below(bound, DRAWS * (draw(10, KIND) == 0 ? index : firstIndex) + column);
        }

        <T> Optional<T> unlessDeleted(T row) {
            return index != firstIndex && draw(10, KIND) == 1 ? Optional.empty() : Optional.of(row);
        }

        long timeMs() {
            return START_MS + index;
        }

        void write(Optional<?> row, Sink sink) {
            sink.write(Longs.toByteArray(id), row.map(Json::write).orElse(null), timeMs());
        }
    }
}
