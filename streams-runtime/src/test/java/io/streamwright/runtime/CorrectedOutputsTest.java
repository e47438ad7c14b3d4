package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.change.correct.CorrectionFeed;
import io.streamwright.change.correct.StaleKey;
import io.streamwright.change.deploy.DeploymentReport;
import io.streamwright.change.fill.FillPlan;
import io.streamwright.control.Deployment;
import io.streamwright.control.DeploymentTopic;
import io.streamwright.control.DeploymentWriter;
import io.streamwright.control.Entry;
import io.streamwright.control.SimulatedImage;
import io.streamwright.control.StoreRecord;
import io.streamwright.json.JsonSerde;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TableJoined;
import io.streamwright.kstream.Windowed;
import io.streamwright.log.LogClient;
import io.streamwright.log.LogTopics;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.log.simulated.RestrictedLog;
import io.streamwright.loop.Clock;
import io.streamwright.reset.ApplicationReset;
import io.streamwright.reset.DisturbedReset;
import io.streamwright.reset.StartingPoint;
import io.streamwright.savepoint.Rescaling;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.SimulatedSavepoint;
import io.streamwright.state.KeyValueStore;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.testing.InMemorySink;
import io.streamwright.testing.LongRuns;
import io.streamwright.testing.TestRecord;
import io.streamwright.testing.Warnings;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A consumer of a table's output ends with the table's rows, or the user is told. Two instances run; an order's value is its product. */
@Tag("slow")
final class CorrectedOutputsTest {
    private static final RestoreOptions OVERWRITE = RestoreOptions.defaults().overwriting();
    private static final View ORDERS = (orders, others) -> to(orders);
    private static final View MAPPED = (orders, others) -> to(orders.mapValues(product -> product));

    @TempDir(factory = InMemoryTempDir.class)
    Path directory;

    private final Properties settings = new Properties();
    private final List<String> warnings = new ArrayList<>();
    private SimulatedApp app;
    private int savepoints;
    private long timestamp;

    @BeforeEach
    void createTopics() {
        settings.put("dsl.store.suppliers.class", AppHarness.IN_MEMORY);
        app = new SimulatedApp(build(ORDERS), settings, directory, LongRuns.seed(1));
        app.addInstance();
        List.of("orders", "others").forEach(topic -> app.createTopic(topic, 2));
        app.createTopic("out", 1);
    }

    @AfterEach
    void close() {
        app.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "all"})
    void rowInsertedAndDeletedSinceTheBackup_leavesTheOutput(String optimization) {
        settings.put("topology.optimization", optimization);

        restore(backupWithoutSecondOrder(ORDERS));
        run(ORDERS);

        assertExactly("{o1=1}");
    }

    @Test
    void groupOfSuchARow_leavesTheOutput() {
        View counts = counts("counts", "p");

        restore(backupWithoutSecondOrder(counts));
        run(counts);

        assertExactly("{p1=1}");
    }

    @Test
    void suchARowOnTheRightOfASuppressedJoin_isCorrectedToThePresentResult() {
        View joined =
                (orders, others) -> to(others.leftJoin(orders, (other, order) -> order == null ? other : other + order)
                        .suppress(Suppressed.untilTimeLimit(Duration.ZERO, Suppressed.BufferConfig.unbounded())));
        write("others", "o2=10");

        restore(backupWithoutSecondOrder(joined));
        run(joined);

        assertExactly("{o2=10}");
    }

    @Test
    void sessionThatMergesWhenItIsRepeated_leavesTheOutput() {
        Serde<Windowed<String>> keys = Serdes.serdeFrom(
                (topic, key) -> (key.key() + key.window().end()).getBytes(StandardCharsets.UTF_8),
                (topic, bytes) -> null);
        var builder = new StreamsBuilder();
        builder.<String, Long>stream("orders")
                .groupByKey()
                .windowedBy(SessionWindows.ofInactivityGapWithNoGrace(Duration.ofHours(1)))
                .count()
                .toStream()
                .to("out", Produced.keySerde(keys));
        Topology sessions = builder.build();
        write("orders", "a=1");
        run(sessions);
        Savepoint backup = save();
        write("orders", "a=1");
        run(sessions);
        write("orders", "a=1");

        restore(backup);
        run(sessions);

        assertExactly("{a2=3}");
    }

    @Test
    void rowsThatAreComputedAgain_getNoCorrection() {
        View counts = counts("counts", "p");
        run(counts, "o1=1");
        Savepoint backup = save();
        run(counts, "o2=2");

        restore(backup);
        run(counts);

        assertThat(app.read("out")).extracting(TestRecord::key).containsExactly("p1", "p2", "p2");
        assertExactly("{p1=1, p2=1}");
    }

    @Test
    void restoreIsKilledAtEachChange_repeatKeepsTheCorrections() {
        Savepoint backup = backupWithoutSecondOrder(ORDERS);
        var changesLeft = new AtomicInteger();
        var log = new RestrictedLog();
        log.beforeEachChange = () -> {
            if (changesLeft.decrementAndGet() < 0) {
                throw new CancellationException();
            }
        };
        app.wrapTools(log::around);

        int attempts = 0;
        Throwable failure;
        do {
            changesLeft.set(attempts++);
            failure = catchThrowable(() -> restore(backup));
        } while (failure instanceof CancellationException);
        assertThat(failure).isNull();
        run(ORDERS);

        assertThat(attempts).isGreaterThan(4);
        assertExactly("{o1=1}");
    }

    @Test
    void secondRestoreAndRenameBeforeTheCorrections_keepThem() {
        Savepoint backup = backupWithoutSecondOrder(counts("counts", "p"));

        restore(backup);
        restore(backup);
        run(counts("fixed", "q"));

        assertExactly("{q1=1}");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void restoreOfTheStoreBeforeARename_givesTheOutputItsRowsAgain(boolean hasFinished) {
        run(counts("counts", "p"), "o1=1");
        Savepoint backup = save();
        run(counts("counts", "p"), "o2=2");
        write("orders", "o2=");
        interrupt(counts("fixed", "q"), () -> hasFinished ? isCorrected() : table().containsKey("q1"));

        restore(backup);
        restore(backup);
        run(counts("counts", "p"));

        assertExactly("{p1=1}");
    }

    @Test
    void userCodeBehindTheTable_getsNoCorrectionAndTheRestoreNamesItsOutput() {
        View mapped = (orders, others) ->
                orders.toStream().mapValues(product -> product + 1).to("out");

        restore(backupWithoutSecondOrder(mapped));
        run(mapped);

        assertThat(warnings).singleElement().asString().contains("output out is not corrected", "stream operators");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void topicForTheKeysIsDenied_restoreWarnsAndFinishes(boolean tellsOperations) {
        Savepoint backup = backupWithoutSecondOrder(ORDERS);
        RestrictedLog log = new RestrictedLog().without(StaleKey.topicOf("app")::equals, AclOperation.WRITE);
        log.tellsOperations = tellsOperations;
        app.wrapTools(log::around);

        restore(backup);
        run(ORDERS);

        assertThat(warnings)
                .singleElement()
                .asString()
                .contains("output out is not corrected", StaleKey.topicOf("app"));
    }

    @Test
    void renamedForeignKeyJoin_retractsTheRowsDeletedMeanwhile() {
        Function<String, View> prices = store -> (orders, others) -> to(orders.join(
                others,
                (Long product) -> "p" + product,
                (product, price) -> price,
                TableJoined.as("priced"),
                Materialized.as(store)));
        write("others", "p1=5");
        run(prices.apply("prices"), "o1=1", "o2=1", "o3=1");

        run(prices.apply("fixed"), "o2=", "o3=");

        assertExactly("{o1=5}");
        assertThat(app.read("out")).noneMatch(record -> record.key().equals("o1") && record.value() == null);
    }

    @Test
    void renamedTwiceWithACrash_retractsTheKeysOfBothFormerStores() {
        run(counts("first", "p"), "o1=1");
        interrupt(counts("second", "q"), () -> table().containsKey("q1"));

        run(counts("third", "r"));

        assertExactly("{r1=1}");
    }

    @ParameterizedTest
    @CsvSource({"false, '', ''", "true, '', ''", "true, '', ?", "true, 2, ''", "true, 2, ?"})
    void rebuiltStoreHasAnotherKeySerde_warnsAndSendsNoMisreadKey(boolean isJoined, String newMark, String otherMark) {
        BiFunction<String, String, Topology> version = (group, mark) -> {
            var builder = new StreamsBuilder();
            KTable<String, Long> counts = builder.<String, Long>table("orders", Materialized.as("orders"))
                    .groupBy((order, product) -> KeyValue.pair(group + product, product), Grouped.as("groups"))
                    .count(withMarkedKeys("counts-" + group, mark));
            (isJoined
                            ? builder.table("others", withMarkedKeys("others", otherMark))
                                    .join(counts, Long::sum)
                            : counts)
                    .toStream()
                    .to("out", Produced.keySerde(Serdes.String()));
            return builder.build(settings);
        };
        write("others", "p1=10");
        write("orders", "o1=1");
        run(version.apply("p", "1"));

        warnings.addAll(Warnings.of(CorrectionFeed.class, () -> run(version.apply("q", newMark))));

        assertThat(warnings).anyMatch(line -> line.contains("output out is not corrected"));
        assertThat(app.read("out")).extracting(TestRecord::key).isSubsetOf("p1", "q1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rebuiltStoreHasASerdeOfAnotherClassThatReadsAnyText_warns(boolean keepsName) {
        BiFunction<String, Serde<String>, Topology> version = (group, serde) -> {
            var builder = new StreamsBuilder();
            builder.<String, Long>table("orders", Materialized.as("orders"))
                    .groupBy((order, product) -> KeyValue.pair(group + product, product), Grouped.as("groups"))
                    .count(Materialized.as("counts-" + group))
                    .mapValues(
                            count -> count,
                            Materialized.<String, Long, KeyValueStore<Bytes, byte[]>>as(
                                            keepsName ? "mapped" : "mapped-" + group)
                                    .withKeySerde(serde))
                    .toStream()
                    .to("out", Produced.keySerde(Serdes.String()));
            return builder.build(settings);
        };
        write("orders", "o1=1");
        run(version.apply("p", new JsonSerde<>(String.class)));

        run(version.apply(
                "q",
                Serdes.serdeFrom(
                        (topic, key) -> key.getBytes(StandardCharsets.UTF_8),
                        Serdes.String().deserializer())));

        assertThat(warnings)
                .isNotEmpty()
                .allMatch(line -> line.matches(".*output out is not corrected.*another key serde.*"));
    }

    @Test
    void restoredStoreHasAKeySerdeOfAnotherClass_warns() {
        Function<Serde<String>, Topology> version = serde -> {
            var builder = new StreamsBuilder();
            to(builder.<String, Long>table("orders")
                    .mapValues(
                            product -> product,
                            Materialized.<String, Long, KeyValueStore<Bytes, byte[]>>as("mapped")
                                    .withKeySerde(serde)));
            return builder.build(settings);
        };
        run(version.apply(Serdes.serdeFrom(
                (topic, key) -> key.getBytes(StandardCharsets.UTF_8),
                Serdes.String().deserializer())));
        Savepoint backup = save();
        write("orders", "o1=1");
        run(version.apply(new JsonSerde<>(String.class)));
        warnings.clear();

        restore(backup);

        assertThat(warnings).singleElement().asString().contains("output out is not corrected", "other keys");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void restoreFollowsAResetToBeforeARescale_warnsAndKeepsTheValidRows(boolean isReset) {
        run(ORDERS, "a=1", "b=1", "c=1", "d=1");
        app.savepoints().rescale(Rescaling.to(3), directory.resolve("rescale"));
        run(ORDERS, "a=2", "b=2", "c=2", "d=2");
        Savepoint backup = save();
        if (isReset) {
            ApplicationReset reset = ApplicationReset.of(app.settingsOfTools())
                    .readingAllInputs(StartingPoint.earliest())
                    .accepting("misplaced:orders");
            DisturbedReset.run(reset, app.settingsOfTools(), app.logOfTools(), false);
        }
        run(ORDERS, "a=3", "b=3", "c=3", "d=3");
        warnings.clear();

        restore(backup);
        run(ORDERS);

        assertThat(table()).hasToString("{a=3, b=3, c=3, d=3}");
        assertThat(warnings).hasSize(isReset ? 1 : 0).allMatch(line -> line.contains("one key in several partitions"));
    }

    /** The mark ends each key, as a schema id begins it. "" stands for Kafka's serde, and "?" for another one without a mark. */
    private static Materialized<String, Long, KeyValueStore<Bytes, byte[]>> withMarkedKeys(String store, String mark) {
        String suffix = mark.replace("?", "");
        Serde<String> marked = Serdes.serdeFrom(
                (topic, key) -> (key + suffix).getBytes(StandardCharsets.UTF_8),
                (topic, key) -> new String(key, 0, key.length - suffix.length(), StandardCharsets.UTF_8));
        return Materialized.<String, Long, KeyValueStore<Bytes, byte[]>>as(store)
                .withKeySerde(mark.isEmpty() ? Serdes.String() : marked);
    }

    @Test
    void severalTasksCorrect_oneOfEachInstanceReadsItsKeysAtATime() {
        app.createTopic("wide", 6);
        write(
                "wide",
                IntStream.range(0, 30)
                        .mapToObj(number -> "o" + number + "=" + number)
                        .toArray(String[]::new));
        Function<String, Topology> countsIn = store -> {
            var builder = new StreamsBuilder();
            counts(store, store).add(builder.table("wide", Materialized.as("wide")), null);
            return builder.build(settings);
        };
        run(countsIn.apply("first"));
        List<Integer> together = new ArrayList<>();
        app.wrapInstances(instance -> {
            var opening = new AtomicInteger();
            return Proxies.mapping(
                    LogClient.class,
                    instance,
                    "forBookkeeping",
                    (LogClient log) -> withSlowKeyReads(log, opening, together));
        });

        run(countsIn.apply("second"));

        assertThat(together).hasSizeGreaterThan(2).containsOnly(1);
        assertThat(table()).hasSize(30);
    }

    private LogClient withSlowKeyReads(LogClient log, AtomicInteger opening, List<Integer> together) {
        return Proxies.around(LogClient.class, log, (method, arguments, call) -> {
            if (method.equals("openReader")
                    && StackWalker.getInstance()
                            .walk(frames -> frames.anyMatch(
                                    frame -> frame.getClassName().endsWith(".KeyBatch")))) {
                together.add(opening.incrementAndGet());
                app.cluster().timeline().sleep(500);
                opening.decrementAndGet();
            }
            return call.get();
        });
    }

    @Test
    void crashBetweenTwoBatches_eachKeyIsRetractedOnce() {
        String prefix = "p".repeat(50_000);
        run(
                counts("first", prefix),
                IntStream.range(0, 120)
                        .mapToObj(number -> "o" + number + "=" + number)
                        .toArray(String[]::new));
        TopicPartition out = new TopicPartition("out", 0);
        long rowsEnd = app.cluster().partition(out).endOffset();
        interrupt(
                counts("second", "q"),
                () -> app.cluster().partition(out).read(rowsEnd, Integer.MAX_VALUE).records().stream()
                        .anyMatch(record -> record.value() == null));

        run(counts("second", "q"));

        assertThat(table().size()).isEqualTo(120);
        assertThat(app.read("out").stream()
                        .filter(record -> record.value() == null)
                        .count())
                .isEqualTo(120);
    }

    @Test
    void renamedAggregateOfAStream_retractsNothingAndWarns() {
        Function<String, View> events =
                store -> (orders, others) -> to(orders.toStream().groupByKey().count(Materialized.as(store)));
        run(events.apply("first"), "o1=1");

        run(events.apply("second"));

        assertThat(table()).hasToString("{o1=1}");
        assertThat(warnings).anyMatch(line -> line.contains("output out is not corrected"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newFilterWithoutAStore_warnsAndTheRemedyWorks(boolean hadOutput) {
        run(hadOutput ? ORDERS : (orders, others) -> {}, "a=1", "b=0");

        run((orders, others) -> to(orders.filter((order, product) -> product > 0)), "b=");
        assertThat(warnings)
                .isNotEmpty()
                .allMatch(line -> line.contains("output out is not " + (hadOutput ? "corrected" : "filled")));

        warnings.clear();
        run((orders, others) -> to(orders.filter((order, product) -> product > 0, Materialized.as("positive"))));
        assertExactly("{a=1}");
    }

    @Test
    void savepointLacksTheAggregateOfAnExpiredStream_retractsNothingAndWarns() {
        run((orders, others) -> {}, "o1=1");
        Savepoint backup = save();
        var builder = new StreamsBuilder();
        to(builder.<String, Long>stream("events").groupByKey().count(Materialized.as("events")));
        Topology counts = builder.build();
        app.createTopic("events", 1);
        write("events", "a=1");
        run(counts);
        LogTopics topics = app.cluster().topics();
        topics.deleteRecordsBefore(topics.endOffsets(List.of(new TopicPartition("events", 0))));

        restore(backup);
        run(counts);

        assertThat(table()).hasToString("{a=1}");
        assertThat(warnings).anyMatch(line -> line.contains("output out is not corrected"));
    }

    @Test
    void newJoinIntoAChosenTopic_warns() {
        run((orders, others) -> {}, "a=1");

        run((orders, others) -> orders.join(others, Long::sum).toStream().to((key, value, context) -> "out"));

        assertThat(warnings).anyMatch(line -> line.contains("output chosen-topics(orders+others) is not filled"));
    }

    static Stream<Named<View>> otherWaysOfAMapping() {
        return Stream.of(
                Named.of("a filter instead", (orders, others) -> to(orders.filter((order, product) -> product > 0))),
                Named.of(
                        "a filter behind toStream",
                        (orders, others) -> orders.mapValues(product -> product)
                                .toStream()
                                .filter((order, product) -> true)
                                .to("out")),
                Named.of(
                        "another key",
                        (orders, others) -> orders.mapValues(product -> product)
                                .toStream((order, product) -> order + "!")
                                .to("out")),
                Named.of(
                        "a partitioner",
                        (orders, others) -> orders.mapValues(product -> product)
                                .toStream()
                                .to("out", Produced.streamPartitioner((topic, key, value, count) -> Optional.empty()))),
                Named.of(
                        "another key serde",
                        (orders, others) -> orders.mapValues(product -> product)
                                .toStream()
                                .to(
                                        "out",
                                        Produced.keySerde(Serdes.serdeFrom(
                                                (topic, key) -> key.getBytes(StandardCharsets.UTF_16),
                                                Serdes.String().deserializer())))));
    }

    @ParameterizedTest
    @MethodSource("otherWaysOfAMapping")
    void wayToTheOutputChanges_warns(View changed) {
        run(MAPPED, "a=1", "b=0");

        run(changed);

        assertThat(warnings).anyMatch(line -> line.contains("output out is not corrected"));
    }

    @Test
    void peekAndAnExplicitDefaultSerde_doNotWarn() {
        run(MAPPED, "a=1");

        run((orders, others) -> orders.mapValues(product -> product)
                .toStream()
                .peek((order, product) -> {})
                .to("out", Produced.keySerde(Serdes.String())));

        assertExactly("{a=1}");
    }

    @Test
    void outerJoinBecomesAnInnerJoin_warns() {
        run((orders, others) -> to(orders.outerJoin(others, (order, other) -> 1L)), "a=1");

        run((orders, others) -> to(orders.join(others, (order, other) -> 1L)));

        assertThat(warnings).anyMatch(line -> line.contains("output out is not corrected"));
    }

    @Test
    void storedLeftJoinBecomesAnInnerJoin_warnsOfItsStore() {
        run((orders, others) -> to(orders.leftJoin(others, (order, other) -> 1L, Materialized.as("joined"))), "a=1");
        Topology inner =
                build((orders, others) -> to(orders.join(others, (order, other) -> 1L, Materialized.as("joined"))));

        assertThat(Warnings.of(DeploymentReport.class, () -> app.deploy(inner)))
                .anyMatch(line -> line.contains("store joined keeps its rows"));
    }

    @Test
    void restartComesWhileTheRowsForAJoinsNewStoreAreInItsTopics_outputGetsADeletion() {
        run(
                (orders, others) -> to(orders.leftJoin(
                        others, product -> "p" + product, (order, other) -> order, TableJoined.as("join"))),
                "a=1");
        View stored = (orders, others) -> to(orders.leftJoin(
                others,
                product -> "p" + product,
                (order, other) -> order,
                TableJoined.as("join"),
                Materialized.as("joined")));
        app.cluster().holdFetches(partition -> partition.topic().endsWith("-registration-topic"), 30_000);
        deploy(build(stored));
        write("orders", "a=");
        app.runFor(25_000);
        app.stop(false);

        deploy(build(stored));
        app.runFor(30_000);

        assertThat(table()).isEmpty();
        assertThat(SimulatedImage.of(app.cluster(), "app").deployment().fill()).isEmpty();
    }

    static Stream<Named<List<View>>> deploymentsThatGiveUpAFill() {
        View none = (orders, others) -> {};
        View stored = (orders, others) -> to(orders.mapValues(product -> product + 1, Materialized.as("view")));
        View unstored = (orders, others) -> to(orders.mapValues(product -> product + 1));
        View joined = (orders, others) -> to(orders.leftJoin(others, (order, other) -> order));
        View joinedTwice = (orders, others) -> {
            var updates = orders.leftJoin(others, (order, other) -> order).toStream();
            updates.to("out");
            updates.to("copy");
        };
        return Stream.of(
                Named.of(
                        "a join with a new output gains a store",
                        List.of(
                                (orders, others) -> counted(orders.leftJoin(others, (order, other) -> order)),
                                (orders, others) -> to(counted(orders.leftJoin(others, (order, other) -> order))),
                                (orders, others) -> to(counted(
                                        orders.leftJoin(others, (order, other) -> order, Materialized.as("joined")))))),
                Named.of(
                        "a store before a stream is removed",
                        List.of(
                                none,
                                (orders, others) -> to(throughAStream(
                                        orders.mapValues(product -> product + 1, Materialized.as("view")))),
                                (orders, others) -> to(throughAStream(orders.mapValues(product -> product + 1))))),
                Named.of("a new output loses its store", List.of(none, stored, unstored)),
                Named.of("a changed output loses its store", List.of(ORDERS, stored, unstored)),
                Named.of("a new join loses another output", List.of(none, joinedTwice, joined)));
    }

    private static KTable<String, Long> counted(KTable<String, Long> table) {
        table.groupBy((order, product) -> KeyValue.pair("all", product)).count(Materialized.as("all"));
        return table;
    }

    private static KTable<String, Long> throughAStream(KTable<String, Long> table) {
        return table.toStream().toTable(Materialized.as("copied"));
    }

    private void stopBeforeFill(Topology topology) {
        app.cluster().holdFetches(partition -> partition.topic().equals("app-orders-changelog"), 10_000);
        app.deploy(topology);
        app.runFor(1_000);
        app.stop(true);
    }

    @Test
    void sourceLosesItsStoreBeforeTheFillOfAView_warnsOfTheViewAndItsOutput() {
        run((orders, others) -> {}, "o1=1");
        stopBeforeFill(build((orders, others) -> to(orders.filter((order, product) -> true, Materialized.as("view")))));
        var builder = new StreamsBuilder();
        to(builder.<String, Long>table("orders").filter((order, product) -> true, Materialized.as("view")));
        builder.table("others", Materialized.as("others"));

        assertThat(Warnings.of(DeploymentReport.class, () -> app.deploy(builder.build(settings))))
                .anyMatch(line -> line.contains("store view is not filled"))
                .anyMatch(line -> line.contains("output out is not corrected"));
    }

    @Test
    void viewBecomesTheTableOfAStreamBeforeItsFill_warns() {
        run((orders, others) -> {}, "o1=1");
        stopBeforeFill(build((orders, others) -> orders.filter((order, product) -> true, Materialized.as("view"))));

        assertThat(Warnings.of(
                        DeploymentReport.class,
                        () -> app.deploy(
                                build((orders, others) -> orders.toStream().toTable(Materialized.as("view"))))))
                .anyMatch(line -> line.contains("store view is not filled"));
    }

    @Test
    void joinLosesItsOnlyNamedOutputBeforeItsFill_warnsOfTheChosenTopics() {
        app.createTopic("copy", 1);
        Function<Boolean, View> version = hasCopy -> (orders, others) -> {
            KStream<String, Long> updates =
                    orders.leftJoin(others, (order, other) -> order).toStream();
            updates.to((order, product, context) -> "out");
            if (hasCopy) {
                updates.to("copy");
            }
        };
        run((orders, others) -> {}, "o1=1");
        stopBeforeFill(build(version.apply(true)));

        run(version.apply(false));

        assertThat(warnings).anyMatch(line -> line.contains("the fill of an earlier deployment has not ended"));
    }

    @Test
    void restoreComesBeforeTheFillOfAJoinsNewOutput_warns() {
        run((orders, others) -> counted(orders.leftJoin(others, (order, other) -> order)), "o1=1");
        Savepoint backup = save();
        stopBeforeFill(build((orders, others) -> to(counted(orders.leftJoin(others, (order, other) -> order)))));

        restore(backup);

        assertThat(warnings).anyMatch(line -> line.matches(".*output out .* it was still being filled.*"));
    }

    @Test
    void restartComesBeforeTheFillOfAJoinThatFeedsACount_outputOfTheCountGetsNoWarning() {
        app.createTopic("copy", 1);
        View joined = (orders, others) -> {
            KStream<String, Long> updates =
                    orders.leftJoin(others, (order, other) -> order).toStream();
            updates.to("copy");
            to(updates.groupByKey().count(Materialized.as("updates")));
        };
        run((orders, others) -> {}, "o1=1");
        stopBeforeFill(build(joined));

        run(joined);

        assertExactly("{o1=1}");
    }

    @ParameterizedTest
    @MethodSource("deploymentsThatGiveUpAFill")
    void nextDeploymentGivesUpAFill_warns(List<View> versions) {
        app.createTopic("copy", 1);
        run(versions.get(0), "o1=1");
        stopBeforeFill(build(versions.get(1)));

        run(versions.get(2));

        assertThat(warnings)
                .anyMatch(line -> line.matches(".*output out .* the fill of an earlier deployment has not ended.*"));
    }

    @Test
    void fillGainsAnOutputWhenATaskWithoutRecordsHasDoneItsPart_ends() {
        app.createTopic("joined", 1);
        View counts = counts("counts", "p");
        run(counts, "o1=1");
        run((orders, others) -> {}, "o2=1");
        var withoutRecords = new TopicPartition("app-counts-repartition", 1);
        app.cluster().holdFetches(new TopicPartition("app-counts-changelog", 0)::equals, 10_000);
        app.deploy(build(counts));
        app.runUntil(
                "the task has done its part",
                () -> Stream.ofNullable(app.committedOffsets().get(withoutRecords))
                        .anyMatch(offset -> FillPlan.lastIdIn(
                                        CommittedTime.decode(offset.metadata()).saved())
                                > 0));
        app.runFor(1_000);
        app.stop(true);

        deploy(build((orders, others) -> {
            counts.add(orders, others);
            orders.join(orders, Long::sum).toStream().to("joined");
        }));
        app.runFor(30_000);

        assertThat(SimulatedImage.of(app.cluster(), "app").deployment().fill()).isEmpty();
        assertThat(table()).hasToString("{p1=2}");
        assertThat(app.read("joined")).extracting(TestRecord::key).containsOnly("o1", "o2");
    }

    @Test
    void idleTaskLosesTheOffsetOfOneInputDuringAFill_fillEnds() {
        app.createTopic("clicks", 2);
        Function<View, Topology> withClicks = view -> {
            var builder = new StreamsBuilder();
            KTable<String, Long> orders = builder.table("orders", Materialized.as("orders"));
            builder.<String, Long>stream("clicks").join(orders, Long::sum);
            view.add(orders, orders);
            return builder.build(settings);
        };
        write("orders", "o1=1", "o2=1", "o3=1", "o4=1");
        run(withClicks.apply((orders, others) -> {}));
        Topology filled = withClicks.apply(
                (orders, others) -> to(orders.filter((order, product) -> true, Materialized.as("view"))));
        app.cluster().holdFetches(new TopicPartition("app-orders-changelog", 0)::equals, 10_000);
        app.deploy(filled);
        app.runUntil("one task has done its part", () -> !table().isEmpty());
        app.runFor(1_000);
        app.stop(true);
        app.cluster().topics().delete("clicks");
        app.createTopic("clicks", 2);

        deploy(filled);
        app.runFor(30_000);

        assertThat(SimulatedImage.of(app.cluster(), "app").deployment().fill()).isEmpty();
        assertExactly("{o1=1, o2=1, o3=1, o4=1}");
    }

    @Test
    void joinGainsAStoreWhileAStreamWaitsForAnotherFill_bothFillsEnd() {
        run(
                (orders, others) -> to(orders.leftJoin(
                        others, product -> "p" + product, (order, other) -> order, TableJoined.as("join"))),
                "a=1");

        deploy(build((orders, others) -> {
            to(orders.leftJoin(
                    others,
                    product -> "p" + product,
                    (order, other) -> order,
                    TableJoined.as("join"),
                    Materialized.as("joined")));
            others.toStream().join(orders.groupBy(KeyValue::pair).count(Materialized.as("counts")), Long::sum);
        }));
        write("orders", "a=2");
        app.runFor(30_000);

        assertExactly("{a=2}");
    }

    @Test
    void sameCodeStartsDuringTheFillOfAReturnedOutput_keepsTheCorrections() {
        View joined = (orders, others) -> to(orders.leftJoin(orders.mapValues(product -> product), Long::sum));
        run(joined, "a=1");
        run((orders, others) -> orders.toStream().foreach((order, product) -> {}), "a=2");
        Supplier<Deployment> recorded =
                () -> SimulatedImage.of(app.cluster(), "app").deployment();
        app.deploy(build(joined));
        app.interruptWhen(() -> recorded.get().fill().isPresent() || app.elapsedMs() > 60_000);
        app.stop(true);
        Entry.Corrections first = recorded.get().corrections();
        assertThat(first.all()).isNotEmpty();

        app.deploy(build(joined));

        app.interruptWhen(() -> !recorded.get().corrections().equals(first) || app.elapsedMs() > 60_000);
        assertThat(recorded.get().corrections()).isEqualTo(Entry.Corrections.NONE);
    }

    @Test
    void fillOfAnotherStoreFollowsTheWarning_givenUpOutputKeepsItsRows() {
        giveUpOutputWhileCorrectionsAreOwed();

        run((orders, others) -> {
            joinedWithEvents("mapped", "second").add(orders, others);
            others.mapValues(product -> product, Materialized.as("unrelated"));
        });

        assertThat(table()).hasToString("{o1=1, o2=1}");
    }

    @Test
    void fillOfItsOwnStoreFollowsTheWarning_givenUpOutputGetsTheKeysOfTheRestore() {
        giveUpOutputWhileCorrectionsAreOwed();
        write("orders", "o2=");
        write("others", "o1=1");

        run(joinedWithEvents("renamed", "second"));

        assertExactly("{o1=1}");
    }

    /** Leaves the key o2 of a restore owed to "copy", but not to "out", whose join has a store that starts empty. */
    private void giveUpOutputWhileCorrectionsAreOwed() {
        app.createTopic("copy", 1);
        write("others", "o1=1", "o2=1");
        run(joinedWithEvents("mapped", "first"), "o1=1");
        Savepoint backup = save();
        run(joinedWithEvents("mapped", "first"), "o2=2");
        restore(backup);
        Supplier<Set<String>> owed = () -> SimulatedImage.of(app.cluster(), "app")
                .deployment()
                .corrections()
                .outputs();
        note(Warnings.of(DeploymentReport.class, () -> app.deploy(build(joinedWithEvents("mapped", "second")))));
        app.interruptWhen(() -> !owed.get().isEmpty());
        app.stop(true);
        assertThat(owed.get()).containsExactly("copy");
        assertThat(warnings).anyMatch(line -> line.contains("output out is not corrected"));
        warnings.clear();
    }

    private static View joinedWithEvents(String mapping, String events) {
        return (orders, others) -> {
            KTable<String, Long> counts = orders.mapValues(product -> product, Materialized.as(mapping))
                    .groupBy(KeyValue::pair, Grouped.as("by-order"))
                    .count(Materialized.as("counts"));
            counts.toStream().to("copy");
            to(counts.join(others.toStream().groupByKey().count(Materialized.as(events)), (count, any) -> count));
        };
    }

    @Test
    void mappingBecomesAFilterWithAStore_isCorrected() {
        run(MAPPED, "a=1", "b=0");

        run((orders, others) -> to(orders.filter((order, product) -> product > 0, Materialized.as("positive"))));

        assertExactly("{a=1}");
    }

    @Test
    void filterAfterARestoreUnderANewId_noWarningAboutAnEarlierRelease() {
        View positive = (orders, others) -> to(orders.filter((order, product) -> product > 0));
        run(positive, "b=0");
        forgetOutputs(store -> store);

        run(positive);

        assertThat(warnings).isEmpty();
    }

    @Test
    void filterAfterAReleaseThatRecordedNoOperators_warnsAtTheFirstStart() {
        run(ORDERS, "b=0");
        forgetOutputs(SimulatedSavepoint::ofEarlierRelease);
        View positive = (orders, others) -> to(orders.filter((order, product) -> product > 0));

        run(positive);
        assertThat(warnings).anyMatch(line -> line.contains("if this deployment has changed the operators [filter]"));

        warnings.clear();
        run(positive);
        assertThat(warnings).isEmpty();
    }

    @Test
    void restoreReplacesTheRowsOfADatabaseSink_namesIt() {
        var sink = new InMemorySink<String, Long>();

        restore(backupWithoutSecondOrder((orders, others) -> orders.writeTo("mirror", sink)));

        assertThat(warnings).singleElement().asString().contains("output mirror-", "an empty database table");
    }

    @Test
    void anotherProducerHasTheKey_restoreNamesTheSettingThatKeepsItsRow() {
        close();
        settings.put("deployment.accepted.changes", "output:out");
        createTopics();
        Savepoint backup = backupWithoutSecondOrder(ORDERS);
        write("out", "o2=7");

        assertThat(app.savepoints().restore(backup, OVERWRITE))
                .anyMatch(line -> line.contains("other producers") && line.contains("output:TOPIC"));

        run(ORDERS);

        assertThat(table()).hasToString("{o1=1, o2=7}");
        assertThat(warnings).anyMatch(line -> line.contains("output out is not corrected"));
    }

    @Test
    void formerRowIsTooOldForTheOutput_itsTombstoneGetsALaterTimestamp() {
        long maxAgeMs = Duration.ofDays(90).toMillis();
        run(counts("first", "p"), "o1=1");
        app.cluster().topics().delete("out");
        app.cluster()
                .topics()
                .create(new TopicSpec("out", 1, Map.of("message.timestamp.before.max.ms", Long.toString(maxAgeMs))));

        run(counts("second", "q"));

        assertThat(app.read("out"))
                .filteredOn(record -> record.value() == null)
                .singleElement()
                .matches(tombstone ->
                        tombstone.timestamp() > app.cluster().timeline().nowMs() - maxAgeMs);
    }

    /** Leaves o2 in the output, and its deletion unread. */
    private Savepoint backupWithoutSecondOrder(View view) {
        run(view, "o1=1");
        Savepoint backup = save();
        run(view, "o2=2");
        write("orders", "o2=");
        return backup;
    }

    private void forgetOutputs(UnaryOperator<StoreRecord> description) {
        try (LogClient log = app.logOfTools().open("", app.settingsOfTools())) {
            new DeploymentWriter(new DeploymentTopic(log, "app"), Clock.system())
                    .updateIfNeeded(recorded -> new Deployment(
                            Maps.transformValues(recorded.stores(), description::apply),
                            Maps.filterValues(recorded.others(), entry -> !(entry instanceof Entry.Outputs))));
        }
    }

    private Savepoint save() {
        return app.savepoints().create(directory.resolve("savepoint-" + savepoints++));
    }

    private void restore(Savepoint savepoint) {
        note(app.savepoints().restore(savepoint, OVERWRITE));
    }

    private void note(List<String> lines) {
        lines.stream()
                .filter(line -> line.matches(".*output \\S+ (is not|keeps) .*"))
                .forEach(warnings::add);
    }

    private void run(View view, String... orders) {
        write("orders", orders);
        run(build(view));
    }

    private void run(Topology topology) {
        deploy(topology);
        app.runUntil("the outputs are corrected", this::isCorrected);
        app.runUntilQuiet(1_000);
        app.stop(false);
    }

    private void interrupt(View view, BooleanSupplier moment) {
        deploy(build(view));
        app.runUntil("the moment of the crash", moment);
        app.stop(true);
    }

    private void deploy(Topology topology) {
        note(Warnings.of(DeploymentReport.class, () -> app.deploy(topology)));
        app.runUntil(
                "all tasks are assigned",
                () -> app.instances().stream()
                                .mapToInt(instance ->
                                        instance.hasStarted() ? instance.tasks().size() : 0)
                                .sum()
                        == app.tasks().size());
    }

    private boolean isCorrected() {
        return SimulatedImage.of(app.cluster(), "app")
                .deployment()
                .corrections()
                .isEmpty();
    }

    private void write(String topic, String... rows) {
        app.write(Arrays.stream(rows)
                .map(Splitter.on('=')::splitToList)
                .map(row -> new ProducerRecord<>(topic, null, timestamp++, row.get(0), Longs.tryParse(row.get(1))))
                .toList());
    }

    private void assertExactly(String rows) {
        assertThat(table()).hasToString(rows);
        assertThat(warnings).isEmpty();
    }

    private Map<String, Long> table() {
        Map<String, Long> rows = new TreeMap<>();
        app.read("out").forEach(record -> rows.compute(record.key(), (key, former) -> record.value()));
        return rows;
    }

    private Topology build(View view) {
        var builder = new StreamsBuilder();
        view.add(
                builder.table("orders", Materialized.as("orders")), builder.table("others", Materialized.as("others")));
        return builder.build(settings);
    }

    private static View counts(String store, String prefix) {
        return (orders, others) -> to(orders.groupBy((order, product) -> KeyValue.pair(prefix + product, product))
                .count(Materialized.as(store)));
    }

    private static void to(KTable<String, Long> table) {
        table.toStream().to("out");
    }

    private interface View {
        void add(KTable<String, Long> orders, KTable<String, Long> others);
    }
}
