package io.streamwright.examples.inspect;

import static io.streamwright.examples.inspect.Browser.eventually;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.examples.Terminal;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Named;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import io.streamwright.log.TopicSpec;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.Record;
import io.streamwright.shadow.ShadowSwitch;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import io.streamwright.testing.FaultyLog;
import io.streamwright.testing.LogCall;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** The inspector's page in a real browser. The screenshots are saved under {@code target/screenshots}. */
@Tag("process")
final class InspectorPageTest {
    private static final String MARKUP = "<img src=x onerror=alert(1)><b>\"'&amp;</b>";

    private static final double MIN_TEXT_PX = 10.9;

    private static Browser browser;

    @TempDir
    Path directory;

    @BeforeAll
    static void startBrowser() {
        browser = new Browser();
    }

    @AfterAll
    static void stopBrowser() {
        if (browser != null) {
            browser.close();
        }
    }

    private static String urlOf(Terminal example) throws IOException {
        example.awaitOutput("inspector: http");
        Matcher url = Pattern.compile("inspector: (http\\S+)").matcher(example.output());
        assertThat(url.find()).isTrue();
        return url.group(1);
    }

    private static void showView(String name) {
        browser.find("nav a[href='#" + name + "']").click();
    }

    @Test
    void ledger_showsItsGraphAndGrowingCounters() throws IOException {
        try (Terminal ledger = new Terminal(directory, "ledger --inspect --payments 100000000 --data ledger")) {
            browser.open(urlOf(ledger));

            eventually(() -> assertThat(debited()).isPositive());
            long before = debited();
            eventually(() -> {
                assertThat(debited()).isGreaterThan(before);
                assertThat(browser.texts(".flowing .name")).contains("debit", "credit");
                assertThat(browser.texts("#throughput .value")).noneMatch(value -> value.matches("0|–"));
            });
            assertThat(browser.texts(".operator .name"))
                    .containsExactly("requested", "debit", "credited", "credit", "accepted", "rejected", "credits");
            assertThat(browser.texts(".operator .line")).allMatch(line -> line.startsWith("LedgerTopology.java:"));
            assertThat(browser.texts(".topic .name"))
                    .containsExactlyInAnyOrder("payments", "credits", "accepted", "rejected");
            browser.screenshot("ledger");
            assertThat(browser.consoleErrors()).isEmpty();

            showView("data");
            eventually(() -> assertThat(browser.find("#data-notice").getText()).contains("inspect.show.data=true"));
        }
        eventually(() -> assertThat(browser.find("#banner").getText()).startsWith("No update since"));
    }

    private static long debited() {
        return browser.texts(".operator[title='debit'] .total:not(.brief)").stream()
                .mapToLong(text -> Long.parseLong("0" + text.replaceAll(" in.*|\\D", "")))
                .sum();
    }

    @Test
    void handlers_showsEachCategoryWithItsDecision() throws IOException {
        try (Terminal handlers = new Terminal(directory, "handlers --inspect --data handlers")) {
            handlers.awaitOutput("press Ctrl-C");
            browser.open(urlOf(handlers) + "#errors");

            eventually(() -> assertThat(String.join("\n", browser.texts("#errors tbody tr")))
                    .contains(
                            "0_1\tPRODUCER_RETRIABLE\tRETRY\t1\trecovered",
                            "0_1\tPRODUCER_REFRESH_RETRIABLE\tRETRY\t1\trecovered",
                            "0_1\tABORTABLE\tABORT_AND_REWIND\t1\trecovered",
                            "0_1\tAPPLICATION_RECOVERABLE\tREINITIALIZE\t1\trecovered",
                            "0_1\tINVALID_CONFIGURATION\tSHUTDOWN_CLIENT\t1"));
            assertThat(browser.texts("#health .pill")).containsExactly("ERROR", "not live", "not ready");
            assertThat(browser.find("#banner").getText())
                    .matches("The application has failed\\. \\w+: .*INVALID_CONF.*");
            assertThat(browser.texts("#error-count.alert")).hasSize(1);
            browser.screenshot("handlers");
            assertThat(browser.consoleErrors()).isEmpty();

            handlers.stop();
            assertThat(handlers.output()).contains("ok: ");
        }
    }

    @Test
    void sixteenOperators_areLegible_andShowRecordsOutAndBusyTime() throws IOException, InterruptedException {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream("in")
                .filter((key, value) -> !key.equals("b"), Named.as("without-b"))
                .selectKey((key, value) -> value)
                .leftJoin(builder.<String, String>table("rows"), (value, row) -> value)
                .groupBy((key, value) -> key)
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofDays(365)))
                .emitStrategy(EmitStrategy.onWindowClose())
                .reduce((old, value) -> value)
                .toStream((window, value) -> window.key())
                .to("out");
        try (LogClient log = Logs.open("memory:sixteen", Map.of())) {
            log.topics().create(new TopicSpec("rows", 2, Map.of()));
            try (SampleApp sample = new SampleApp(builder.build(), "memory:sixteen", 2, directory, Map.of())) {
                sample.write(Map.of("a", "1", "b", "2", "c", "3"));
                sample.awaitCaughtUp();

                browser.open(sample.url());

                eventually(() -> assertThat(String.join("", browser.texts(".operator[title='without-b']")))
                        .containsPattern("3 (in,|→) 2")
                        .contains("% busy"));
                browser.screenshot("sixteen");
                assertThat(browser.showsWholeGraph()).isTrue();
                assertThat(browser.texts(".operator")).hasSizeGreaterThanOrEqualTo(16);
                assertThat(browser.smallestTextPx("#graph")).isGreaterThanOrEqualTo(MIN_TEXT_PX);
            }
        }
    }

    @Test
    void fiftyOperators_showFiguresAndDistinctTopics_andTheirTableFits() throws IOException, InterruptedException {
        StreamsBuilder builder = new StreamsBuilder();
        KStream<String, String> orders = builder.<String, String>stream("in")
                .filter((key, value) -> !key.isEmpty())
                .mapValues(value -> value.strip());
        for (String group : List.of("customer", "product", "region")) {
            orders.peek((key, value) -> {})
                    .filterNot((key, value) -> value.isEmpty())
                    .mapValues(value -> value.trim())
                    .groupBy((key, value) -> value, Grouped.as("by-" + group))
                    .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofDays(365)))
                    .reduce((old, value) -> value, Materialized.as("latest-order-of-each-" + group))
                    .toStream((window, value) -> window.key())
                    .filter((key, value) -> !key.isEmpty())
                    .mapValues(value -> value.strip())
                    .peek((key, value) -> {})
                    .flatMapValues(value -> List.of(value))
                    .to("out");
        }
        try (SampleApp shop = new SampleApp(builder.build(), "memory:fifty", 1, directory, Map.of())) {
            shop.write(Map.of("a", "1", "b", "2", "c", "3"));
            shop.awaitCaughtUp();
            browser.open(shop.url());

            eventually(() -> assertThat(browser.texts(".operator"))
                    .hasSizeGreaterThanOrEqualTo(48)
                    .allMatch(text -> text.matches("(?s)(.*\\s)?3( →.*)?")));
            browser.screenshot("fifty");
            assertThat(browser.showsWholeGraph()).isTrue();
            assertThat(browser.texts(".topic.internal"))
                    .containsExactlyInAnyOrder("by-customer", "by-product", "by-region");
            assertThat(browser.fitsWidth(".topic > .brief")).isTrue();

            showView("operators");
            eventually(() -> assertThat(browser.texts("#operators tbody tr")).hasSizeGreaterThanOrEqualTo(48));
            browser.screenshot("fifty-operators");
            assertThat(browser.fitsWidth("main, #operators")).isTrue();
        }
    }

    @Test
    void switchToAShadow_headerTellsTheThreeRolesApart() throws IOException, InterruptedException {
        StreamsBuilder builder = new StreamsBuilder();
        KStream<String, String> stream = builder.stream("in");
        for (int stage = 0; stage < 4; stage++) {
            stream = stream.filter((key, value) -> !key.isEmpty()).repartition().mapValues(value -> value.strip());
        }
        stream.to("out");
        Topology topology = builder.build();
        Map<String, String> next =
                Map.of("application.id", "next", "shadow.of", "sample", "bootstrap.servers", "memory:roles");
        try (SampleApp original = new SampleApp(topology, "memory:roles", 1, directory, Map.of());
                SampleApp shadow = new SampleApp(topology, "memory:roles", 1, directory, next)) {
            shadow.write(Map.of("a", "1"));
            original.awaitCaughtUp();
            assertOpensAs(original, "production", "RUNNING", "live", "ready");
            assertOpensAs(shadow, "shadow of sample", "RUNNING", "live", "ready");

            ShadowSwitch.of(next).run(Duration.ofSeconds(90));

            eventually(() -> assertThat(browser.texts("#role")).containsExactly("production"));
            assertOpensAs(original, "retired for next", "RETIRED", "live", "not ready");
            assertThat(browser.find("#waits").getText()).contains("Stop this instance");
            browser.screenshot("retired");
        }
    }

    private static void assertOpensAs(SampleApp instance, String... pills) {
        browser.open(instance.url());
        eventually(() -> {
            assertThat(browser.texts(".masthead .pill")).containsExactly(pills);
            assertThat(browser.find("#instance").getText())
                    .endsWith("pid " + ProcessHandle.current().pid());
            assertThat(browser.showsWholeGraph()).isTrue();
        });
        assertThat(browser.consoleErrors()).isEmpty();
    }

    @Test
    void retryHasSucceeded_badgeIsNoAlert() throws InterruptedException {
        FaultyLog faults = new FaultyLog();
        try (SampleApp sample = new SampleApp(copy(), "memory:retry", 1, directory, Map.of(), faults)) {
            faults.at(LogCall.COMMIT).times(1).fail(() -> new TimeoutException("no response"));
            sample.write(Map.of("a", "1"));
            sample.awaitCaughtUp();

            browser.open(sample.url());

            eventually(
                    () -> assertThat(browser.texts("#error-count:not(.alert)")).containsExactly("1"));
        }
    }

    @Test
    void dataHasNotArrived_noViewIsBlank() {
        try (SampleApp sample = new SampleApp(copy(), "memory:loading", 1, directory, Map.of())) {
            browser.withoutData(() -> {
                browser.open(sample.url());
                assertThat(browser.texts("#graph, #waits")).hasSize(2).allMatch(text -> text.contains("…"));
                for (String view : List.of("tasks", "operators", "errors", "settings")) {
                    showView(view);
                    eventually(
                            () -> assertThat(browser.find("#" + view).getText()).isEqualTo("Loading…"));
                }
            });
        }
    }

    private static Topology copy() {
        return new Topology().addSource("read", "in").addSink("write", "out", "read");
    }

    @Test
    void twoHundredTasksAndAHundredOperators_canBeSearched() throws IOException, InterruptedException {
        Map<String, String> records =
                IntStream.range(0, 500).boxed().collect(toMap(key -> "key-" + key, key -> "value"));
        try (SampleApp large = new SampleApp(largeTopology(), "memory:large", 20, directory, Map.of())) {
            large.awaitCaughtUp();
            browser.open(large.url());

            eventually(() -> {
                large.write(records);
                assertThat(browser.texts(".operator.flowing")).hasSizeGreaterThanOrEqualTo(100);
            });
            browser.screenshot("large-overview");
            assertThat(browser.showsWholeGraph()).isTrue();
            assertThat(browser.smallestTextPx("#graph")).isGreaterThanOrEqualTo(MIN_TEXT_PX);
            browser.find("#graph-search").sendKeys("latest-7", Keys.ENTER);
            assertThat(browser.find("#details").getText()).contains("latest-7", "InspectorPageTest.java:");
            browser.screenshot("large-search");
            assertThat(browser.smallestTextPx("#graph")).isBetween(MIN_TEXT_PX, 20.0);

            showView("operators");
            eventually(() -> assertThat(browser.texts("#operators tbody tr")).hasSizeGreaterThanOrEqualTo(100));
            browser.screenshot("large-operators");

            showView("tasks");
            eventually(() -> assertThat(browser.texts("#tasks tbody tr")).hasSize(200));
            browser.screenshot("large-tasks");
            browser.find("#task-filter").sendKeys("3_");
            assertThat(browser.texts("#tasks tbody tr")).hasSize(20).allMatch(row -> row.startsWith("3_"));
            assertThat(browser.consoleErrors()).isEmpty();
        }
    }

    @Test
    void twoInstances_pageShowsItsShare_andEachSentenceOnce() throws IOException {
        Topology copy = copy();
        try (KafkaBroker broker = KafkaBroker.start(Map.of());
                SampleApp one = new SampleApp(copy, broker.address(), 8, directory.resolve("one"), Map.of());
                SampleApp other = new SampleApp(copy, broker.address(), 8, directory.resolve("other"), Map.of())) {
            for (SampleApp instance : List.of(one, other)) {
                browser.open(instance.url() + "#tasks");

                eventually(() -> {
                    assertThat(browser.texts("#task-count")).containsExactly("4 of 8");
                    assertThat(browser.find("#peers").getText()).contains("other instances");
                    assertThat(browser.texts("#tasks tbody tr"))
                            .hasSize(4)
                            .allMatch(row -> row.contains("New input"))
                            .filteredOn(row -> row.contains("Waits for new records"))
                            .hasSize(1);
                });
            }
            browser.screenshot("two-instances");
            assertThat(browser.consoleErrors()).isEmpty();
        }
    }

    /** Returns ten sub-topologies: one that reads the input, and three branches of three. */
    private static Topology largeTopology() {
        StreamsBuilder builder = new StreamsBuilder();
        KStream<String, String> input = builder.stream("in");
        for (int branch = 0; branch < 3; branch++) {
            KStream<String, String> stream = input;
            for (int stage = 0; stage < 3; stage++) {
                stream = stream.groupBy((key, value) -> key)
                        .reduce(
                                (old, value) -> value,
                                Materialized.as(Stores.inMemoryKeyValueStore("latest-" + (3 * branch + stage))))
                        .toStream()
                        .filter((key, value) -> !key.isEmpty())
                        .mapValues(value -> value.strip())
                        .peek((key, value) -> {})
                        .filterNot((key, value) -> value.isEmpty())
                        .mapValues(value -> value.trim());
            }
            stream.to("out");
        }
        return builder.build();
    }

    @Test
    void markupInNamesDataAndErrors_staysText() throws IOException, InterruptedException {
        Topology topology = new Topology()
                .addSource("read", "in")
                .addProcessor(MARKUP, KeepOrFail::new, "read")
                .addStateStore(
                        Stores.keyValueStoreBuilder(
                                Stores.inMemoryKeyValueStore("values"), Serdes.String(), Serdes.String()),
                        MARKUP);
        try (SampleApp sample = new SampleApp(topology, "memory:markup", 1, directory, Map.of(MARKUP, MARKUP))) {
            sample.write(Map.of(MARKUP, MARKUP, "fail", MARKUP));
            sample.awaitCaughtUp();
            browser.open(sample.url());

            assertShownAsText(".operator .name");
            browser.find(".operator:has(.store)").click();
            assertShownAsText("#details dd");
            showView("operators");
            assertShownAsText("#operators td");
            showView("errors");
            assertShownAsText("#errors td");
            showView("settings");
            assertShownAsText("#settings td");
            showView("data");
            eventually(() -> assertThat(browser.texts("#lookup-form")).isNotEmpty());
            browser.find("#lookup-form input").sendKeys(MARKUP, Keys.ENTER);
            assertShownAsText("#lookup td");
            browser.find("#tail-form button").click();
            assertShownAsText("#tail td:nth-child(4)");
            assertShownAsText("#tail td:nth-child(5)");
            browser.screenshot("markup");
            assertThat(browser.consoleErrors()).isEmpty();
        }
    }

    private static void assertShownAsText(String selector) {
        eventually(() -> assertThat(browser.texts(selector)).anyMatch(text -> text.contains(MARKUP)));
        assertThat(browser.texts("main img, main b")).isEmpty();
    }

    /** Stores each record, but fails on the key "fail" with the value as its message. */
    private static final class KeepOrFail extends ContextualProcessor<String, String, Void, Void> {
        @Override
        public void process(Record<String, String> record) {
            if (record.key().equals("fail")) {
                throw new IllegalArgumentException(record.value());
            }
            KeyValueStore<String, String> values = context().getStateStore("values");
            values.put(record.key(), record.value());
        }
    }
}
