package io.streamwright.examples.orders;

import io.streamwright.cli.launch.Between;
import io.streamwright.cli.launch.Launcher;
import io.streamwright.examples.AppOptions;
import io.streamwright.examples.Console;
import io.streamwright.examples.DataDirectory;
import io.streamwright.examples.Inspection;
import io.streamwright.examples.Job;
import io.streamwright.examples.WatchedApp;
import io.streamwright.log.LogClient;
import io.streamwright.log.TopicReader;
import io.streamwright.log.TopicWriter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs {@link OrdersTopology} on generated orders, and checks its results. */
@Command(
        name = "orders",
        header = "Calls a slow HTTP service for each order, and reminds of unpaid ones by a timer.",
        description = """
                Starts a service on loopback that takes 200 ms for a request and refuses every 50th. Each order gets one
                score on 'order-scores'. Every tenth is never paid, and gets one reminder on 'order-reminders'.
                The exit code is 1 if a result is lost or duplicated. See docs/develop/calls.md.
                """)
public final class OrdersJob extends Job {
    private static final Duration LATENCY = Duration.ofMillis(200);
    private static final Duration REMINDER_TIMEOUT = Duration.ofSeconds(30);
    private static final int ORDERS_PER_UNPAID = 10;

    @Option(names = "--orders", paramLabel = "N", description = "The number of new orders (default: 2000).")
    @Between(max = 1_000_000)
    int count = 2_000;

    @Option(names = "--concurrency", paramLabel = "N", description = "Requests in flight (default: 200).")
    @Between(max = 1_000)
    int concurrency = 200;

    @Mixin
    AppOptions options = new AppOptions();

    public OrdersJob(Console console) {
        super(console);
    }

    @Override
    protected boolean run() throws IOException, InterruptedException {
        Launcher.quiet("dsl.operator.async", "error"); // the report counts the repeated requests
        DataDirectory data = options.dataDirectory(console, "orders");
        try (Inspection inspection = options.inspection(console);
                LogClient log = data.openLog("orders");
                var service = new ScoringService(LATENCY)) {
            options.createTopics(log, List.of(OrdersTopology.EVENTS, OrdersTopology.SCORES, OrdersTopology.REMINDERS));
            int orders = writeOrders(log);
            int unpaid = orders / ORDERS_PER_UNPAID;
            try (WatchedApp app = WatchedApp.start(
                    OrdersTopology.topology(service.address(), concurrency),
                    data.settings("orders", options.workers()),
                    options.progress(console),
                    inspection)) {
                app.finish("scoring");
                awaitReminders(log, unpaid);
                app.stayForInspection();
            }
            console.printLine(
                    "the service got %,d requests with %,d idempotency keys",
                    service.requests(), service.distinctRequests());
            boolean isScored = check(log, OrdersTopology.SCORES, orders);
            return check(log, OrdersTopology.REMINDERS, unpaid) && isScored;
        }
    }

    /** Adds orders to those of earlier runs, and returns the number of all. */
    private int writeOrders(LogClient log) {
        try (TopicWriter<String, String> writer = TopicWriter.open(
                log, OrdersTopology.EVENTS, new StringSerializer(), new StringSerializer(), "orders-writer")) {
            int before = writer.committedPosition().map(Integer::parseInt).orElse(0);
            for (int number = before + 1; number <= before + count; number++) {
                writer.write("order-" + number, OrdersTopology.PLACED);
                if (number % ORDERS_PER_UNPAID != 0) {
                    writer.write("order-" + number, OrdersTopology.PAID);
                }
            }
            writer.commit(Integer.toString(before + count));
            return before + count;
        }
    }

    private static void awaitReminders(LogClient log, int expected) {
        try (TopicReader<String, String> reader = read(log, OrdersTopology.REMINDERS)) {
            for (int left = expected; left > 0; ) {
                int arrived = reader.poll(REMINDER_TIMEOUT).size();
                if (arrived == 0) {
                    return;
                }
                left -= arrived;
            }
        }
    }

    private boolean check(LogClient log, String topic, int expected) {
        List<String> orders = new ArrayList<>();
        try (TopicReader<String, String> reader = read(log, topic)) {
            reader.readAll().forEach(record -> orders.add(record.key()));
        }
        int distinct = Set.copyOf(orders).size();
        boolean isExact = orders.size() == expected && distinct == expected;
        console.printLine(
                "%s %s has %,d records for %,d of %,d orders",
                isExact ? "ok:" : "FAILED:", topic, orders.size(), distinct, expected);
        return isExact;
    }

    private static TopicReader<String, String> read(LogClient log, String topic) {
        return TopicReader.open(log, topic, new StringDeserializer(), new StringDeserializer());
    }
}
