package io.streamwright.benchmarks.data;

import static com.google.common.base.Verify.verify;

import com.google.common.primitives.Longs;
import java.time.Duration;
import java.util.Arrays;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** JSON orders, one per millisecond, to be joined with a table of 10,000 customers and totalled per customer and minute. */
public record Orders(int records, int partitions) implements Dataset {
    public static final Duration WINDOW = Duration.ofMinutes(1);
    public static final Duration GRACE = Duration.ofSeconds(10);
    private static final int CUSTOMERS = 10_000;

    @Override
    public void generate(Sink first, Sink second) {
        for (int id = 0; id < CUSTOMERS; id++) {
            second.write(Longs.toByteArray(id), Json.write(customer(id)), START_MS - 1);
        }
        for (long index = 0; index < records; index++) {
            Order order = order(index);
            first.write(Longs.toByteArray(order.customer()), Json.write(order), order.timeMs());
        }
    }

    private static Customer customer(long id) {
        return new Customer(id, "customer-" + id, "region-" + id % 20, (int) (id % 15));
    }

    private static Order order(long index) {
        int product = Draws.below(5000, ~index);
        return new Order(index, Draws.below(CUSTOMERS, index), START_MS + index, "product-" + product, 100L + product);
    }

    @Override
    public long steps() {
        return records;
    }

    @Override
    public long check(Iterable<ConsumerRecord<byte[], byte[]>> output) {
        Totals[] actual = new Totals[slot(CUSTOMERS, START_MS + records)];
        Arrays.fill(actual, Totals.NONE);
        Totals[] expected = actual.clone();
        long[] orders = new long[partitions];
        for (ConsumerRecord<byte[], byte[]> record : output) {
            Totals totals = Json.read(record.value(), Totals.class);
            int slot = slot(Longs.fromByteArray(record.key()), totals.lastMs());
            verify(totals.orders() > actual[slot].orders(), "%s follows %s", totals, actual[slot]);
            orders[record.partition()] += totals.orders() - actual[slot].orders();
            actual[slot] = totals;
        }
        long count = Arrays.stream(orders).sum();
        for (long index = 0; index < records; index++) {
            Order order = order(index);
            if (orders[Draws.partitionOf(order.customer(), partitions)]-- > 0) {
                int slot = slot(order.customer(), order.timeMs());
                expected[slot] = expected[slot].add(order.soldTo(customer(order.customer())));
            }
        }
        for (int slot = 0; slot < actual.length; slot++) {
            verify(actual[slot].equals(expected[slot]), "expected %s, found %s", expected[slot], actual[slot]);
        }
        return count;
    }

    private static int slot(long customer, long timeMs) {
        return Math.toIntExact((timeMs - START_MS) / WINDOW.toMillis() * CUSTOMERS + customer);
    }

    public record Customer(long id, String name, String region, int discountPercent) {}

    public record Order(long id, long customer, long timeMs, String product, long cents) {
        public Sale soldTo(Customer buyer) {
            return new Sale(buyer.region(), timeMs, cents * (100 - buyer.discountPercent()) / 100);
        }
    }

    public record Sale(String region, long timeMs, long cents) {}

    public record Totals(String region, long lastMs, long orders, long cents, long maxCents) {
        public static final Totals NONE = new Totals("", 0, 0, 0, 0);

        public Totals add(Sale sale) {
            Probe.step();
            return new Totals(
                    sale.region(),
                    Math.max(lastMs, sale.timeMs()),
                    orders + 1,
                    cents + sale.cents(),
                    Math.max(maxCents, sale.cents()));
        }
    }
}
