package io.streamwright.change.fill;

import static com.google.common.base.Preconditions.checkState;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Maps;
import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.change.deploy.DeploymentReport;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.errors.IncompatibleDeploymentException;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.kstream.Aggregator;
import io.streamwright.kstream.Async;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KGroupedTable;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TableJoined;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.kstream.ValueJoiner;
import io.streamwright.kstream.ValueTransformerWithKey;
import io.streamwright.kstream.Windowed;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.processor.ProcessorContext;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.InMemoryTempDir;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.runtime.TaskReport;
import io.streamwright.runtime.Wait;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.Savepoints;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import io.streamwright.state.WindowStore;
import io.streamwright.testing.Warnings;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** New operators start from the rows that their tables already have. An order's value is its product. */
@Tag("slow")
final class FillTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final String[] ORDERS = {"o1", "tea", "o2", "tea", "o3", "jam"};

    @TempDir(factory = InMemoryTempDir.class)
    Path directory;

    private AppHarness harness;

    @BeforeEach
    void createTopics() {
        harness = new AppHarness(directory);
        List.of("orders", "others", "events").forEach(topic -> harness.createTopic(topic, 2));
        List.of("old", "new").forEach(topic -> harness.createTopic(topic, 1));
        harness.write("orders", ORDERS);
    }

    @AfterEach
    void closeLog() {
        harness.close();
    }

    @Test
    void newCount_startsFromTheRowsAndRepeatsNoOutput() throws InterruptedException {
        Views first = app -> to("old", app.orders);
        run(first);
        harness.write("orders", "o4", "tea", "o1", null, "o3", null);

        Views second = first.and(app -> to("new", count(app.orders, "counts")));
        run(second);
        run(second);

        assertThat(table("new")).isEqualTo("{jam=0, tea=2}");
        assertThat(harness.read("old")).hasSize(6);
        assertThat(harness.readBytes("app-orders-changelog")).hasSize(6);
        assertThat(harness.readBytes("new"))
                .allSatisfy(record -> assertThat(record.headers()).isEmpty());
    }

    @Test
    void newForeignKeyJoinAndCount_haveTheOldRows() throws InterruptedException {
        harness.write("others", "tea", "3", "jam", "5");
        run(app -> {});
        harness.write("others", "tea", "4");

        run(app -> to("new", count(prices(app), "by-price")));

        assertThat(table("new")).contains("4=2", "5=1").doesNotContain("3=1", "3=2");
    }

    @Test
    void countBehindAnExistingForeignKeyJoin_repeatsNoneOfItsResults() throws InterruptedException {
        harness.write("others", "tea", "3", "jam", "5");
        run(app -> to("old", prices(app)));
        List<String> results = harness.read("old");

        run(FillTest::pricesAndCount);

        assertThat(table("new")).isEqualTo("{3=2, 5=1}");
        assertThat(harness.read("old")).isEqualTo(results);
    }

    @Test
    void joinOfTwoNewViewsOfAnExistingForeignKeyJoin_writesItsRows() throws InterruptedException {
        harness.write("others", "tea", "3", "jam", "5");
        run(app -> to("old", prices(app)));

        run(
                app -> {
                    KTable<String, String> prices = prices(app);
                    to("old", prices);
                    KTable<String, String> net = prices.mapValues(price -> price + "-", Materialized.as("net"));
                    KTable<String, String> gross = prices.mapValues(price -> price + "+", Materialized.as("gross"));
                    to("new", net.join(gross, String::concat, Materialized.as("both")));
                },
                "statestore.cache.max.bytes",
                "0");

        assertThat(table("new")).isEqualTo("{o1=3-3+, o2=3-3+, o3=5-5+}");
    }

    @Test
    void newViewIsJoinedWithAnExistingViewOfAForeignKeyJoin_repeatsNoneOfItsResults() throws InterruptedException {
        harness.write("others", "tea", "3", "jam", "5");
        run(app -> to("old", prices(app).mapValues(price -> price + "-", Materialized.as("net"))));
        List<String> results = harness.read("old");

        run(app -> {
            KTable<String, String> prices = prices(app);
            KTable<String, String> net = prices.mapValues(price -> price + "-", Materialized.as("net"));
            to("old", net);
            KTable<String, String> gross = prices.mapValues(price -> price + "+", Materialized.as("gross"));
            to("new", net.join(gross, String::concat, Materialized.as("both")));
        });

        assertThat(table("new")).isEqualTo("{o1=3-3+, o2=3-3+, o3=5-5+}");
        assertThat(harness.read("old")).isEqualTo(results);
    }

    @Test
    void staleResponsePrecedesTheRowOfAFill_existingOutputGetsItsUpdate() throws InterruptedException {
        harness.write("others", "tea", "3", "jam", "5");
        run(app -> to("old", pricesWithSchemaId(app, 1)));
        harness.write("others", "tea", "4");

        run(
                app -> {
                    KTable<String, String> prices = pricesWithSchemaId(app, 2);
                    to("old", prices);
                    to("new", prices.mapValues(price -> price + "-", Materialized.as("net")));
                },
                "commit.interval.ms",
                "300",
                "statestore.cache.max.bytes",
                "0");

        assertThat(table("old")).isEqualTo("{o1=4, o2=4, o3=5}");
    }

    private static KTable<String, String> pricesWithSchemaId(App app, int id) {
        Serde<String> values = Serdes.serdeFrom(
                (topic, value) -> value == null ? null : (id + value).getBytes(StandardCharsets.UTF_8),
                (topic, bytes) -> bytes == null ? null : new String(bytes, StandardCharsets.UTF_8).substring(1));
        return app.orders
                .mapValues(
                        product -> product,
                        Materialized.<String, String, KeyValueStore<Bytes, byte[]>>as("products")
                                .withValueSerde(values))
                .join(app.others, product -> product, (product, price) -> price, TableJoined.as("prices"));
    }

    @Test
    void deletionOvertakesTheFillOfAnExistingJoin_reachesItsOutput() throws InterruptedException {
        harness.write("others", "tea", "3", "jam", "5");
        run(app -> to("old", prices(app)));
        harness.write("orders", "o3", null);

        run(FillTest::pricesAndCount, "commit.interval.ms", "300");

        assertThat(table("old")).isEqualTo("{o1=3, o2=3}");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newOuterJoin_hasEachKeyOnceWithItsTimestamp(boolean hasStore) throws InterruptedException {
        harness.write("others", "o2", "paid", "o9", "due");
        run(app -> {});

        ValueJoiner<String, String, String> both = (order, other) -> order + "/" + other;
        run(app -> to(
                "new",
                hasStore
                        ? app.orders.outerJoin(app.others, both, Materialized.as("joined"))
                        : app.orders.outerJoin(app.others, both)));

        assertThat(harness.read("new"))
                .containsExactlyInAnyOrder("o1=tea/null@0", "o2=tea/paid@1", "o3=jam/null@2", "o9=null/due@1");
    }

    @Test
    void chainOfNewStores_getsEachRowOnce() throws InterruptedException {
        run(app -> {});

        run(app -> {
            var upper = app.orders
                    .filter((order, product) -> product.equals("tea"), Materialized.as("teas"))
                    .mapValues(product -> product + "!", Materialized.as("marked"));
            to("old", upper);
            to("new", count(count(upper, "counts").mapValues(n -> "n" + n), "sizes"));
        });

        assertThat(harness.read("old")).containsExactlyInAnyOrder("o1=tea!@0", "o2=tea!@1");
        assertThat(table("new")).contains("n2=1").doesNotContain("n1=1");
    }

    @Test
    void newTransformerWithAStore_runsOnceForEachRow() throws InterruptedException {
        run(app -> {});

        run(app -> {
            app.builder.addStateStore(Stores.keyValueStoreBuilder(
                    Stores.inMemoryKeyValueStore("calls"), Serdes.String(), Serdes.String()));
            to("new", app.orders.transformValues(Tally::new, Materialized.as("tallies"), "calls"));
        });

        assertThat(table("new")).isEqualTo("{o1=I, o2=I, o3=I}");
    }

    @Test
    void rowFailsDuringAFill_isSkippedAlone() throws InterruptedException {
        run(app -> {});

        run(
                app -> app.orders
                        .mapValues(product -> product, Materialized.as("copy"))
                        .toStream()
                        .peek((order, product) -> checkState(!order.equals("o2")))
                        .to("new"),
                "processing.exception.handler",
                LogAndContinueProcessingExceptionHandler.class.getName(),
                "errors.skip.scope",
                "record",
                "errors.dead.letter.queue.topic.name",
                "old");

        assertThat(table("new")).isEqualTo("{o1=tea, o3=jam}");
        assertThat(table("old")).isEqualTo("{o2=tea}");
    }

    @Test
    void sessionsInStoresWithHeaders_fillANewTotal() throws InterruptedException {
        write("events", "ann", 1, 2, 5_000);
        Function<App, KTable<Windowed<String>, Long>> sessions = app -> app.events()
                .groupByKey()
                .windowedBy(SessionWindows.ofInactivityGapAndGrace(SECOND, Duration.ofDays(1)))
                .count(Materialized.as("sessions"));
        run(app -> sessions.apply(app).toStream(), "dsl.store.format", "headers");

        run(app -> to("new", total(sessions.apply(app))), "dsl.store.format", "headers");

        assertThat(table("new")).isEqualTo("{all=3}");
    }

    @Test
    void existingFilterIsMaterialized_nothingBehindItGetsARecord() throws InterruptedException {
        run(app -> to("old", count(app.orders.filter((order, product) -> true), "counts")));
        List<String> results = harness.read("old");
        Views second =
                app -> to("old", count(app.orders.filter((order, product) -> true, Materialized.as("all")), "counts"));

        run(second);
        assertThat(harness.read("old")).isEqualTo(results);

        harness.write("orders", "o1", null);
        run(second);
        assertThat(table("old")).isEqualTo("{jam=1, tea=1}");
    }

    @Test
    void filterIsMaterializedWhileAStreamsStoreIsRemoved_nothingBehindItGetsARecord() throws InterruptedException {
        run(app -> {
            to("old", count(app.orders.filter((order, product) -> true), "counts"));
            app.orders.toStream().groupByKey().count(Materialized.as("updates"));
        });
        List<String> results = harness.read("old");

        run(app -> to("old", count(app.orders.filter((order, product) -> true, Materialized.as("all")), "counts")));

        assertThat(harness.read("old")).isEqualTo(results);
    }

    @Test
    void unnamedCountPassesToAnotherTableOfItsSubTopology_isRebuilt() throws InterruptedException {
        harness.write("others", "x1", "rum");
        Views joined = app -> app.orders.join(app.others, String::concat);
        run(joined.and(app -> to(
                "old",
                app.orders
                        .groupBy((key, product) -> KeyValue.pair(product, key))
                        .count())));

        run(joined.and(app -> to(
                "new",
                app.others
                        .groupBy((key, product) -> KeyValue.pair(product, key))
                        .count())));

        assertThat(table("new")).isEqualTo("{jam=0, rum=1, tea=0}");
    }

    @Test
    void filterIsMaterializedWhileThatOfAnotherTableLosesItsStore_nothingBehindItGetsARecord()
            throws InterruptedException {
        Views joined = app -> app.orders.join(app.others, String::concat);
        run(joined.and(app -> {
            to("old", app.orders.filter((order, product) -> true));
            to("new", app.others.filter((key, value) -> true, Materialized.as("former")));
        }));
        List<String> results = harness.read("old");

        run(joined.and(app -> {
            to("old", app.orders.filter((order, product) -> true, Materialized.as("all")));
            to("new", app.others.filter((key, value) -> true));
        }));

        assertThat(harness.read("old")).isEqualTo(results);
    }

    @Test
    void materializedFilterIsInserted_rebuildsTheCountBehindIt() throws InterruptedException {
        run(app -> to("old", count(app.orders, "counts")));

        run(app -> to(
                "old",
                count(app.orders.filter((order, product) -> order.equals("o1"), Materialized.as("first")), "counts")));

        assertThat(table("old")).isEqualTo("{jam=0, tea=1}");
    }

    @Test
    void aggregationSharesItsTopicWithUnreadRecords_neitherCountsTwice() throws InterruptedException {
        run(app -> to("old", byProduct(app).count(Materialized.as("counts"))));
        harness.write("orders", "o4", "tea");
        leaveUnread();

        run(app -> {
            KGroupedTable<String, String> grouped = byProduct(app);
            to("old", grouped.count(Materialized.as("counts")));
            to("new", grouped.count(Materialized.as("again")));
        });

        assertThat(List.of(table("old"), table("new"))).containsOnly("{jam=1, tea=3}");
    }

    @Test
    void aggregationIsRenamedWithItsUnreadTopic_starts() throws InterruptedException {
        leaveUnread();

        run(app -> to("new", count(app.orders, "mended")));

        assertThat(table("new")).isEqualTo("{jam=1, tea=2}");
    }

    @Test
    void storeIsRenamedAndRolledBack_theTotalBehindItFollows() throws InterruptedException {
        run(app -> to("old", total(weights(app, "wrong", 10))));

        run(app -> to("old", total(weights(app, "mended", 1))));
        assertThat(table("old")).isEqualTo("{all=3}");

        harness.write("orders", "o4", "oil");
        run(app -> to("old", total(weights(app, "wrong", 10))));
        assertThat(table("old")).isEqualTo("{all=40}");
    }

    @Test
    void viewReturnsAfterARollback_losesTheRowsThatWereDeletedMeanwhile() throws InterruptedException {
        Views second = app -> to("new", count(app.orders, "counts"));
        run(second);
        harness.write("orders", "o3", null, "o4", "tea");
        run(app -> {});

        run(second);

        assertThat(table("new")).isEqualTo("{jam=0, tea=3}");
    }

    @Test
    void countOfAStreamReturnsAfterMissingInput_isRefusedWithARemedy() throws InterruptedException {
        Views second = app -> app.events().groupByKey().count(Materialized.as("seen"));
        harness.write("events", "ann", "a");
        run(second);
        harness.write("events", "ann", "b");
        run(app -> app.events().to("old"));

        assertRefused(second, "store seen", "processed without it", "Rename it");
        run(second, "deployment.accepted.changes", "outdated:seen");
    }

    @Test
    void countOfAStreamReturnsWithoutItsChangelog_warnsThatItStartsEmpty() throws InterruptedException {
        Views counted = app -> app.events().groupByKey().count(Materialized.as("seen"));
        harness.write("events", "ann", "a");
        run(counted);
        run(app -> {});
        harness.log().topics().delete("app-seen-changelog");

        assertThat(Warnings.of(DeploymentReport.class, () -> start(counted).close()))
                .anyMatch(line -> line.contains("store seen is used again, but starts empty"));
    }

    @Test
    void countOfAStreamReturnsWithItsInput_continues() throws InterruptedException {
        Views second = app -> to("new", app.events().groupByKey().count(Materialized.as("seen")));
        harness.write("events", "ann", "a");
        run(second);
        harness.write("events", "ann", "b");
        run(app -> {});

        run(second);

        assertThat(table("new")).isEqualTo("{ann=2}");
    }

    @Test
    void joinWithAFurtherTableReturnsAfterARollback_isRebuilt() throws InterruptedException {
        harness.write("events", "tea", "3");
        Views second = app -> to(
                "new",
                app.orders.join(
                        app.builder.<String, String>table("events", Materialized.as("prices")),
                        product -> product,
                        (product, price) -> price,
                        Materialized.as("priced")));
        run(second);
        harness.write("orders", "o1", null, "o4", "tea");
        run(app -> {});

        run(second);

        assertThat(table("new")).isEqualTo("{o2=3, o4=3}");
    }

    @Test
    void unnamedCountInheritsTheStoreOfAnother_isRebuilt() throws InterruptedException {
        Views byProduct = app -> to(
                "old",
                app.orders
                        .groupBy((order, product) -> KeyValue.pair(product, order))
                        .count());
        Views all = app -> to(
                "new",
                app.orders
                        .groupBy((order, product) -> KeyValue.pair("all", order))
                        .count());
        run(byProduct);

        run(all.and(byProduct));

        assertThat(List.of(table("old"), table("new"))).containsExactly("{jam=1, tea=2}", "{all=3, jam=0, tea=0}");
    }

    @Test
    void joinWouldBeRebuiltFromAStoreThatStartsEmpty_keepsItsRows() throws InterruptedException {
        harness.write("events", "e1", "o1");
        Views join = app -> to(
                "old",
                app.events()
                        .toTable()
                        .join(app.orders, order -> order, (order, product) -> product, Materialized.as("joined")));
        Views before = app -> to("new", app.others);
        run(join);

        assertRefused(before.and(join), "store joined", "which starts empty");
        run(
                before.and(join),
                "deployment.accepted.changes",
                "outdated:joined,state:KSTREAM-TOTABLE-STATE-STORE-0000000009");

        assertThat(harness.read("old")).containsExactly("e1=tea@0");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void filterIsMaterializedInAnApplicationWithoutARecord_isFilled(boolean changelogExists)
            throws InterruptedException {
        run(app -> to("old", count(app.orders.filter((order, product) -> true), "counts")));
        LogAdmin topics = harness.log().topics();
        topics.deleteRecordsBefore(topics.stableOffsets(Set.of(new TopicPartition(DeploymentTopic.nameFor("app"), 0))));
        if (changelogExists) {
            topics.create(new TopicSpec("app-all-changelog", 2, Map.of("cleanup.policy", "compact")));
        }
        harness.write("orders", "o1", null);

        run(app -> to("old", count(app.orders.filter((order, product) -> true, Materialized.as("all")), "counts")));

        assertThat(table("old")).isEqualTo("{jam=1, tea=1}");
    }

    @Test
    void totalBehindWindowsWouldBeRebuilt_isRefused() throws InterruptedException {
        harness.write("events", "ann", "a");
        run(app -> total(count(windows(app).mapValues(n -> "n" + n), "sizes")));

        assertRefused(
                app -> total(count(windows(app).mapValues(n -> "n" + n), "renamed")),
                "store total",
                "store windows no longer has");
    }

    @Test
    void sourceTableHadNoStore_isRefusedAndFilledByTheRemedy() throws InterruptedException {
        harness.write("events", "ann", "a");
        run(app -> to("old", app.builder.table("events")));

        assertRefused(
                app -> app.builder.table("events").filter((key, value) -> true, Materialized.as("all")),
                "store all",
                "reuse.ktable.source.topics");

        run(
                app -> to(
                        "new",
                        app.builder
                                .<String, String>table("events", Materialized.as("rows"))
                                .filter((key, value) -> true, Materialized.as("all"))),
                "topology.optimization",
                "reuse.ktable.source.topics");
        assertThat(table("new")).isEqualTo("{ann=a}");
    }

    @Test
    void newSuppressionOfWindows_holdsTheOpenOnesBack() throws InterruptedException {
        write("events", "ann", 1, 2, 1_500);
        run(FillTest::windows);
        Views second = app -> to(
                "new", total(windows(app).suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))));

        run(second);
        assertThat(table("new")).isEqualTo("{all=2}");

        write("events", "ann", 2_500);
        run(second);
        assertThat(table("new")).isEqualTo("{all=3}");
    }

    @Test
    void deletionWaitsInASuppression_isSubtractedOnce() throws InterruptedException {
        harness.createTopic("single", 1);
        Function<App, KTable<String, String>> calm = app -> app.builder
                .<String, String>table("single", Materialized.as("rows"))
                .suppress(Suppressed.<String>untilTimeLimit(SECOND, Suppressed.BufferConfig.unbounded())
                        .withName("calm"));
        write("single", "ann", 0);
        write("single", "bob", 2_000);
        run(app -> to("old", calm.apply(app)));
        harness.write("single", List.of(new ProducerRecord<>("single", null, 2_000L, "ann", (String) null)));
        run(app -> to("old", calm.apply(app)));
        Views second = app -> to("new", count(calm.apply(app), "counts"));

        run(second);
        assertThat(table("new")).isEqualTo("{ann=1}");

        write("single", "cy", 9_000);
        run(second);
        assertThat(table("new")).isEqualTo("{ann=0, bob=1}");
    }

    @Test
    void rowsComeInNoOrderOfTime_noneIsLateForAWindowOrAVersionedStore() throws InterruptedException {
        harness.createTopic("single", 1);
        write("single", "bob", 1_000);
        write("single", "ann", 900_000);
        Function<App, KTable<String, String>> rows = app -> app.builder.table(
                "single", Materialized.<String, String>as(Stores.persistentVersionedKeyValueStore("rows", SECOND)));
        run(app -> to("old", rows.apply(app)));

        run(
                app -> rows.apply(app)
                        .mapValues(
                                value -> value,
                                Materialized.<String, String>as(
                                        Stores.persistentVersionedKeyValueStore("copy", SECOND)))
                        .groupBy(KeyValue::pair)
                        .count(Materialized.as("counts"))
                        .toStream()
                        .groupByKey()
                        .windowedBy(TimeWindows.ofSizeWithNoGrace(SECOND))
                        .count()
                        .toStream((window, n) -> window.key())
                        .mapValues(n -> "n" + n)
                        .to("new"),
                "commit.interval.ms",
                "0",
                "watermark.idle.ms",
                "50");

        assertThat(harness.read("new")).containsExactlyInAnyOrder("bob=n1@1000", "ann=n1@900000");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 62, 5_000})
    void fillFailsHalfway_continuesOnAnEmptyDisk(int keyPrefixLength) throws InterruptedException {
        int committed = failHalfway("k".repeat(keyPrefixLength));
        var calls = new AtomicInteger();

        run(
                counting(calls::incrementAndGet),
                "state.dir",
                directory.resolve("empty").toString());

        assertThat(table("new")).isEqualTo("{jam=1, oil=40, tea=2}");
        assertThat(calls.get()).isLessThan(43).isGreaterThanOrEqualTo(43 - committed);
    }

    @Test
    void newJoinFeedsAnOutputAndANewStoreOfAStream_nextStartContinuesItsFill() throws InterruptedException {
        run(app -> {});
        var fails = new AtomicBoolean(true);
        Views views = app -> {
            KStream<String, String> joined = app.orders
                    .leftJoin(app.others, (order, other) -> {
                        checkState(!fails.get(), "interrupted");
                        return order;
                    })
                    .toStream();
            joined.to("new");
            joined.groupByKey().count(Materialized.as("updates"));
        };
        try (StreamsApp app = start(views)) {
            assertThat(AppHarness.awaitFailure(app)).hasRootCauseMessage("interrupted");
        }
        fails.set(false);

        run(views);

        assertThat(table("new")).isEqualTo("{o1=tea, o2=tea, o3=jam}");
    }

    @Test
    void anotherDeploymentInterruptsAFill_itStartsOver() throws InterruptedException {
        failHalfway("");

        run(counting(() -> {}).and(app -> to("old", count(app.orders, "another"))));

        assertThat(List.of(table("old"), table("new"))).containsOnly("{jam=1, oil=40, tea=2}");
    }

    @Test
    void unnamedCountPassesToAnotherTableDuringAFill_isRebuilt() throws InterruptedException {
        harness.write("others", "x1", "rum");
        Function<Function<App, KTable<String, String>>, Views> countOf = table -> app -> {
            app.orders.join(app.others, String::concat);
            to(
                    "old",
                    table.apply(app)
                            .groupBy((key, product) -> KeyValue.pair(product, key))
                            .count());
        };
        run(countOf.apply(App::orders));
        try (StreamsApp app = start(countOf.apply(App::orders).and(counting(() -> checkState(false, "interrupted"))))) {
            assertThat(AppHarness.awaitFailure(app)).hasRootCauseMessage("interrupted");
        }

        run(countOf.apply(App::others).and(counting(() -> {})));

        assertThat(List.of(table("old"), table("new"))).containsExactly("{jam=0, rum=1, tea=0}", "{jam=1, tea=2}");
    }

    @Test
    void namedStoreGetsOtherTablesDuringAFill_warnsAndContinuesTheFill() throws InterruptedException {
        Views joined = app -> app.orders.join(app.others, String::concat);
        Views before = joined.and(app -> count(app.orders, "another"));
        int committed = failHalfway("", before);
        var calls = new AtomicInteger();
        Views after = joined.and(app -> count(app.others, "another")).and(counting(calls::incrementAndGet));

        // Learning what the rows have added would call the selector too.
        List<String> warnings = Warnings.of(
                DeploymentReport.class,
                () -> assertThatCode(() -> run(after, "dsl.pure.functions", "true"))
                        .doesNotThrowAnyException());

        assertThat(warnings).anyMatch(line -> line.contains("store another keeps its rows"));
        assertThat(calls.get()).isLessThan(43).isGreaterThanOrEqualTo(43 - committed);
    }

    @Test
    void savepointFromTheMiddleOfAFill_endsExactUnderAnotherId() throws InterruptedException {
        failHalfway("");
        Savepoint saved = Savepoints.of(harness.settings()).create(directory.resolve("saved"));

        Savepoints.of(harness.settings("application.id", "copy")).restore(saved, RestoreOptions.defaults());
        run(counting(() -> {}), "application.id", "copy");

        assertThat(table("new")).isEqualTo("{jam=1, oil=40, tea=2}");
    }

    @Test
    void toolErasesTheProgressOfAFill_itStartsOver() throws InterruptedException {
        failHalfway("");

        eraseOffsetMetadata();
        run(counting(() -> {}));

        assertThat(table("new")).isEqualTo("{jam=1, oil=40, tea=2}");
    }

    @Test
    void fillHasEnded_isNotRepeatedWithoutOffsetMetadata() throws InterruptedException {
        run(app -> {});
        try (StreamsApp app = start(counting(() -> {}))) {
            assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
            await().atMost(AppHarness.LONG)
                    .until(() -> new DeploymentTopic(harness.log(), "app")
                            .read()
                            .deployment()
                            .fill()
                            .isEmpty());
        }
        List<String> results = harness.read("new");

        eraseOffsetMetadata();
        run(counting(() -> {}));

        assertThat(harness.read("new")).isNotEmpty().isEqualTo(results);
    }

    @Test
    void fillWaitsForACall_showsItsProgressAndEnds() throws InterruptedException {
        harness.write(
                "orders",
                IntStream.range(0, 20)
                        .boxed()
                        .flatMap(n -> Stream.of("k" + n, "oil"))
                        .toArray(String[]::new));
        run(app -> {});
        var answer = new CompletableFuture<String>();

        try (StreamsApp running = start(app -> app.orders
                .mapValues(value -> value, Materialized.as("copy"))
                .toStream()
                .mapValuesAsync(
                        (order, product) -> answer,
                        Async.<String, String>as("ask").withMaxPending(2))
                .to("new"))) {
            await().atMost(AppHarness.LONG)
                    .untilAsserted(() -> assertThat(running.status().tasks())
                            .map(TaskReport::waitingFor)
                            .anyMatch(wait -> wait.kind() == Wait.Kind.FILL
                                    && wait.sentence().contains("fills store copy from store orders: ")));
            answer.complete("done");
            assertThat(running.awaitCaughtUp(AppHarness.LONG)).isTrue();
        }

        assertThat(harness.read("new")).hasSize(23);
    }

    /** Returns how many rows were sent at most. */
    private int failHalfway(String keyPrefix) throws InterruptedException {
        return failHalfway(keyPrefix, app -> {});
    }

    private int failHalfway(String keyPrefix, Views existing) throws InterruptedException {
        harness.write(
                "orders",
                IntStream.range(0, 40)
                        .boxed()
                        .flatMap(n -> Stream.of(keyPrefix + n + "-key", "oil"))
                        .toArray(String[]::new));
        run(existing);
        var calls = new AtomicInteger();
        try (StreamsApp app = start(
                existing.and(counting(() -> checkState(calls.incrementAndGet() <= 20, "halfway"))),
                "commit.interval.ms",
                "0")) {
            assertThat(AppHarness.awaitFailure(app)).hasRootCauseMessage("halfway");
        }
        return 20;
    }

    private void leaveUnread() {
        Aggregator<String, String, Long> failing = (product, order, count) -> {
            throw new IllegalStateException("unread");
        };
        try (StreamsApp running =
                start(app -> to("old", byProduct(app).aggregate(() -> 0L, failing, failing, longs("counts"))))) {
            assertThat(AppHarness.awaitFailure(running)).hasRootCauseMessage("unread");
        }
    }

    private void eraseOffsetMetadata() {
        EngineLog log = harness.log();
        try (GroupMembership member = log.join("app");
                TransactionalWriter tool =
                        log.openWriter(new WriterOptions("tool", AppHarness.LONG, AppHarness.LONG))) {
            tool.begin();
            tool.addOffsets(
                    Maps.transformValues(
                            log.topics().lastCommittedOffsets("app"), old -> new OffsetAndMetadata(old.offset())),
                    member);
            tool.commit().join();
        }
    }

    private static Views counting(Runnable forEachRow) {
        return app -> to(
                "new",
                app.orders
                        .groupBy((order, product) -> {
                            forEachRow.run();
                            return KeyValue.pair(product, "");
                        })
                        .count(Materialized.as("counts")));
    }

    private static KTable<String, Long> count(KTable<?, String> table, String store) {
        return table.groupBy((key, value) -> KeyValue.pair(value, value)).count(Materialized.as(store));
    }

    private static KGroupedTable<String, String> byProduct(App app) {
        return app.orders.groupBy((order, product) -> KeyValue.pair(product, order), Grouped.as("by-product"));
    }

    private static KTable<String, Long> weights(App app, String store, long each) {
        return byProduct(app)
                .aggregate(
                        () -> 0L,
                        (product, order, sum) -> sum + each,
                        (product, order, sum) -> sum - each,
                        longs(store));
    }

    private static KTable<String, Long> total(KTable<?, Long> table) {
        return table.groupBy((key, value) -> KeyValue.pair("all", value), Grouped.with(Serdes.String(), Serdes.Long()))
                .reduce(Long::sum, (sum, value) -> sum - value, longs("total"));
    }

    private static KTable<String, String> prices(App app) {
        return app.orders.join(app.others, product -> product, (product, price) -> price, TableJoined.as("prices"));
    }

    private static void pricesAndCount(App app) {
        KTable<String, String> prices = prices(app);
        to("old", prices);
        to("new", count(prices, "by-price"));
    }

    private static KTable<Windowed<String>, Long> windows(App app) {
        return app.events()
                .groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(SECOND))
                .count(Materialized.<String, Long, WindowStore<Bytes, byte[]>>as("windows")
                        .withKeySerde(Serdes.String())
                        .withRetention(Duration.ofDays(1)));
    }

    private static Materialized<String, Long, KeyValueStore<Bytes, byte[]>> longs(String store) {
        return Materialized.<String, Long, KeyValueStore<Bytes, byte[]>>as(store)
                .withValueSerde(Serdes.Long());
    }

    private static void to(String topic, KTable<String, ?> table) {
        table.toStream().mapValues(value -> Objects.toString(value, null)).to(topic);
    }

    private void write(String topic, String key, long... timestamps) {
        harness.write(
                topic,
                LongStream.of(timestamps)
                        .mapToObj(time -> new ProducerRecord<>(topic, null, time, key, key))
                        .toList());
    }

    private String table(String topic) {
        Map<String, String> rows = new TreeMap<>();
        harness.read(topic, new StringDeserializer())
                .forEach(record -> rows.compute(record.key(), (key, old) -> record.value()));
        return rows.toString();
    }

    private void assertRefused(Views views, String... reasons) {
        assertThatThrownBy(() -> run(views))
                .isInstanceOf(IncompatibleDeploymentException.class)
                .hasMessageContainingAll(reasons);
    }

    private void run(Views views, String... settings) throws InterruptedException {
        harness.runToEnd(build(views, settings), settings);
    }

    private StreamsApp start(Views views, String... settings) {
        StreamsApp app = harness.app(build(views, settings), harness.settings(settings));
        app.start();
        return app;
    }

    private Topology build(Views views, String... settings) {
        var builder = new StreamsBuilder();
        views.addTo(new App(
                builder,
                builder.table("orders", Materialized.as("orders")),
                builder.table("others", Materialized.as("others"))));
        return builder.build(harness.settings(settings));
    }

    private record App(StreamsBuilder builder, KTable<String, String> orders, KTable<String, String> others) {
        KStream<String, String> events() {
            return builder.stream("events");
        }
    }

    /** Adds a stroke for each call with a key. */
    private static final class Tally implements ValueTransformerWithKey<String, String, String> {
        private KeyValueStore<String, String> calls;

        @Override
        public void init(ProcessorContext context) {
            calls = context.getStateStore("calls");
        }

        @Override
        public String transform(String key, String value) {
            calls.put(key, Objects.toString(calls.get(key), "") + "I");
            return calls.get(key);
        }

        @Override
        public void close() {}
    }

    private interface Views {
        void addTo(App app);

        default Views and(Views more) {
            return app -> {
                addTo(app);
                more.addTo(app);
            };
        }
    }
}
