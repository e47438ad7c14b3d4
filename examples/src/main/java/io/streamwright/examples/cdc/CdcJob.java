package io.streamwright.examples.cdc;

import static io.streamwright.examples.cdc.CdcTopology.CUSTOMERS;
import static io.streamwright.examples.cdc.CdcTopology.ORDERS;
import static io.streamwright.examples.cdc.CdcTopology.PRODUCTS;
import static io.streamwright.examples.cdc.CdcTopology.REVENUE;
import static io.streamwright.examples.cdc.CdcTopology.SALES;
import static java.util.stream.Collectors.toMap;

import io.streamwright.cli.launch.Between;
import io.streamwright.examples.AppOptions;
import io.streamwright.examples.Console;
import io.streamwright.examples.DataDirectory;
import io.streamwright.examples.Inspection;
import io.streamwright.examples.Job;
import io.streamwright.examples.WatchedApp;
import io.streamwright.examples.cdc.CdcTopology.Customer;
import io.streamwright.examples.cdc.CdcTopology.Product;
import io.streamwright.examples.cdc.CdcTopology.Sale;
import io.streamwright.log.LogClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs a version of {@link CdcTopology} on generated changes, and checks its views. */
@Command(
        name = "cdc",
        header = "Joins tables from change data capture, and adds a view in a second version.",
        description = """
                Each run inserts, updates and deletes orders, customers and products, and joins them ('sales-by-order').
                Run it once, and then with --with-revenue: the new view 'revenue-by-country' includes the earlier orders.
                The exit code is 1 if a view differs from a batch computation. See docs/change/deployment.md.
                """)
public final class CdcJob extends Job {
    private static final String APPLICATION_ID = "cdc";

    @Option(names = "--with-revenue", description = "Run the second version, which adds the revenue of each country.")
    boolean withRevenue;

    @Option(names = "--changes", paramLabel = "N", description = "The number of new changes to orders (default: 2000).")
    @Between(min = 0, max = 1_000_000)
    int changes = 2_000;

    @Mixin
    AppOptions options = new AppOptions();

    public CdcJob(Console console) {
        super(console);
    }

    @Override
    protected boolean run() throws InterruptedException {
        DataDirectory data = options.dataDirectory(console, APPLICATION_ID);
        try (Inspection inspection = options.inspection(console);
                LogClient log = data.openLog(APPLICATION_ID)) {
            options.createTopics(
                    log, List.of(ORDERS.topic(), CUSTOMERS.topic(), PRODUCTS.topic(), SALES.topic(), REVENUE.topic()));
            ShopChanges.write(log, changes);
            try (WatchedApp app = WatchedApp.start(
                    withRevenue ? CdcTopology.secondVersion() : CdcTopology.firstVersion(),
                    data.settings(APPLICATION_ID, options.workers()),
                    options.progress(console),
                    inspection)) {
                app.finish("joining");
                app.stayForInspection();
            }
            return report(log);
        }
    }

    private boolean report(LogClient log) {
        Map<String, Sale> sales = expectedSales(log);
        boolean salesMatch = check(SALES, SALES.read(log), sales);
        if (!withRevenue) {
            console.printLine("run it again with --with-revenue to add a view of these rows");
            return salesMatch;
        }
        Map<String, Long> revenue = new TreeMap<>(REVENUE.read(log));
        revenue.values().removeIf(cents -> cents == 0); // a group stays when its last row has left
        revenue.forEach((country, cents) -> console.printLine("%-8s %,12.2f", country, cents / 100.0));
        Map<String, Long> expected = sales.values().stream().collect(toMap(Sale::country, Sale::cents, Long::sum));
        return check(REVENUE, revenue, expected) && salesMatch;
    }

    private static Map<String, Sale> expectedSales(LogClient log) {
        Map<String, Customer> customers = CUSTOMERS.read(log);
        Map<String, Product> products = PRODUCTS.read(log);
        Map<String, Sale> sales = new HashMap<>();
        ORDERS.read(log).forEach((id, order) -> {
            Customer customer = customers.get(order.customerId());
            Product product = products.get(order.productId());
            if (customer != null && product != null) {
                sales.put(id, new Sale(customer.country(), order.quantity() * product.priceCents()));
            }
        });
        return sales;
    }

    private <V> boolean check(Table<V> view, Map<String, V> rows, Map<String, V> expected) {
        boolean matches = rows.equals(expected);
        console.printLine(
                "%s %s has %,d rows, which %s a batch computation",
                matches ? "ok:" : "FAILED:", view.topic(), rows.size(), matches ? "match" : "differ from");
        return matches;
    }
}
