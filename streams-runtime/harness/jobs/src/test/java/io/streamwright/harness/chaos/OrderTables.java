package io.streamwright.harness.chaos;

import io.streamwright.log.LogClient;
import io.streamwright.log.TopicWriter;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * The input of {@link OrderViews}, with a copy in memory for batch computations. An order is {@code customer,cents}, and a
 * customer is a name. Confined to the test's thread.
 */
final class OrderTables implements AutoCloseable {
    static final String ORDERS = "orders";
    static final String CUSTOMERS = "customers";

    private static final int ORDERS_PER_CUSTOMER = 50;
    private static final int CHANGES_PER_DELETION = 10;

    private final SplittableRandom random = new SplittableRandom(0);
    private final TopicWriter<Integer, String> orders;
    private final TopicWriter<Integer, String> customers;
    private final int[] customerOfOrder;
    /** Zero if the order does not exist. */
    private final int[] centsOfOrder;

    private final String[] names;

    /** Writes that many orders, and their customers. */
    OrderTables(LogClient log, int rows) {
        orders = TopicWriter.open(log, ORDERS, new IntegerSerializer(), new StringSerializer(), ORDERS);
        customers = TopicWriter.open(log, CUSTOMERS, new IntegerSerializer(), new StringSerializer(), CUSTOMERS);
        customerOfOrder = new int[rows + rows / 10]; // with ids for later insertions
        centsOfOrder = new int[customerOfOrder.length];
        names = new String[rows / ORDERS_PER_CUSTOMER];
        for (int id = 0; id < names.length; id++) {
            writeCustomer(id, true);
        }
        customers.commit();
        for (int id = 0; id < rows; id++) {
            writeOrder(id, true);
        }
        orders.commit();
    }

    /** Inserts, updates or deletes that many orders, and the same share of the customers. */
    void change(int count) {
        random.ints(count, 0, centsOfOrder.length)
                .forEach(id -> writeOrder(id, random.nextInt(CHANGES_PER_DELETION) > 0));
        orders.commit();
        random.ints(count / ORDERS_PER_CUSTOMER, 0, names.length)
                .forEach(id -> writeCustomer(id, random.nextInt(CHANGES_PER_DELETION) > 0));
        customers.commit();
    }

    private void writeOrder(int id, boolean exists) {
        customerOfOrder[id] = random.nextInt(names.length);
        centsOfOrder[id] = exists ? random.nextInt(1, 100_000) : 0;
        orders.write(id, exists ? order(id) : null);
    }

    private void writeCustomer(int id, boolean exists) {
        names[id] = exists ? "name-" + random.nextInt(1_000_000) : null;
        customers.write(id, names[id]);
    }

    private String order(int id) {
        return customerOfOrder[id] + "," + centsOfOrder[id];
    }

    /** Returns the sums by customer id, with null for a customer without orders. */
    List<String> sums() {
        long[] sums = new long[names.length];
        for (int id = 0; id < centsOfOrder.length; id++) {
            sums[customerOfOrder[id]] += centsOfOrder[id];
        }
        return Arrays.stream(sums)
                .mapToObj(sum -> sum == 0 ? null : Long.toString(sum))
                .toList();
    }

    /** Returns a view of the inner join by order id, with null where it has no row. */
    List<String> joined() {
        return new AbstractList<>() {
            @Override
            public String get(int id) {
                String name = names[customerOfOrder[id]];
                return centsOfOrder[id] == 0 || name == null ? null : order(id) + "," + name;
            }

            @Override
            public int size() {
                return centsOfOrder.length;
            }
        };
    }

    @Override
    public void close() {
        try (customers) {
            orders.close();
        }
    }
}
