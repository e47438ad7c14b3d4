package io.streamwright.change.fill;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.kstream.Async;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.Joined;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.processor.api.Processor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.Timers;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.InMemoryTempDir;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.state.StoreBuilder;
import io.streamwright.state.Stores;
import io.streamwright.state.TimerStore;
import io.streamwright.state.TimestampedKeyValueStore;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.testing.LongRuns;
import io.streamwright.testing.TestRecord;
import io.streamwright.testing.Warnings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** While a count of three orders is rebuilt, a lookup finds the rows of its time, or the user is told. */
@Tag("slow")
final class RebuildLookupsTest {
    private final List<String> warnings = new ArrayList<>();
    private SimulatedApp app;
    private String grouping = "all";

    @BeforeEach
    void writeOrders(@TempDir(factory = InMemoryTempDir.class) Path directory) {
        var settings = new Properties();
        settings.put("dsl.store.suppliers.class", AppHarness.IN_MEMORY);
        settings.put("watermarks.enabled", false); // so that each record can make a timer due
        app = new SimulatedApp(build("counts", RebuildLookupsTest::join), settings, directory, LongRuns.seed(1));
        List.of("orders", "events", "found").forEach(topic -> app.createTopic(topic, 1));
        List.of("o1", "o2", "o3").forEach(order -> write("orders", order, 10));
    }

    @AfterEach
    void close() {
        app.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100})
    void callIsPendingAtTheDeployment_itsResultWaitsForTheRows(int maxPending) {
        Function<CompletableFuture<Long>, Reader> calling = answer -> (events, counts) -> join(
                events.mapValuesAsync(
                        (key, event) -> answer, Async.<String, Long>as("ask").withMaxPending(maxPending)),
                counts);
        write("events", "all", 20);
        run("counts", calling.apply(new CompletableFuture<>()));

        run("mended", calling.apply(CompletableFuture.completedFuture(1L)));

        assertFound(3);
        assertThat(warnings).isEmpty();
    }

    @Test
    void outdatedUpdateMakesATimerDue_itWaitsForTheRows() {
        write("events", "all", 20);
        run("counts", RebuildLookupsTest::setAlarms);
        writeUncountedOrder();

        run("mended", RebuildLookupsTest::setAlarms);

        assertFound(4);
    }

    @Test
    void rowOfAFillIsLaterThanATimer_doesNotFireIt() {
        write("events", "all", 20);
        run("counts", RebuildLookupsTest::setAlarms);
        writeUncountedOrder();
        grouping = "regrouped";

        run("mended", RebuildLookupsTest::setAlarms);

        assertThat(app.read("found")).isEmpty();
    }

    @Test
    void rebuildBringsARowFromAfterAWaitingRecord_warns() {
        run("counts", RebuildLookupsTest::join);
        writeUncountedOrder();
        write("events", "all", 20);

        run("mended", RebuildLookupsTest::join);

        assertFound(4);
        assertThat(warnings).singleElement().asString().contains("topic events", "[mended]", "later than themselves");
    }

    @ParameterizedTest
    @ValueSource(longs = {5, 20})
    void rebuildBringsNoLaterRowThanTheTaskHad_doesNotWarn(long eventMs) {
        run("counts", RebuildLookupsTest::join);
        write("events", "all", eventMs);

        run("mended", RebuildLookupsTest::join);

        assertFound(3);
        assertThat(warnings).isEmpty();
    }

    @Test
    void rowsNeedAStreamThatLooksThemUp_warns() {
        Reader mutual = (events, counts) -> {
            counts.toStream().leftJoin(events.toTable(Materialized.as("latest")), (count, event) -> count);
            join(events, counts);
        };
        run("counts", mutual);
        write("events", "all", 5);

        run("mended", mutual);

        assertThat(warnings).singleElement().asString().contains("looks up stores [mended] before");
    }

    @Test
    void taskRestartsBeforeItTakesTheWaitingRecord_stillWarns() {
        run("counts", RebuildLookupsTest::join);
        writeUncountedOrder();
        run("mended", RebuildLookupsTest::join);
        write("events", "all", 20);

        run("mended", RebuildLookupsTest::join);

        assertFound(4);
        assertThat(warnings).singleElement().asString().contains("later than themselves");
    }

    @Test
    void joinWithAGracePeriodLooksUpARebuiltVersionedStore_warns() {
        Reader delayed = (events, counts) -> events.leftJoin(
                        counts.mapValues(
                                count -> count,
                                Materialized.as(Stores.persistentVersionedKeyValueStore(
                                        counts.queryableStoreName() + "-versions", Duration.ofDays(1)))),
                        (event, count) -> count,
                        Joined.<String, Long, Long>as("delayed").withGracePeriod(Duration.ofSeconds(1)))
                .to("found");
        write("events", "all", 20);
        run("counts", delayed);

        run("mended", delayed);

        assertThat(warnings).singleElement().asString().contains("[mended-versions]", "no earlier versions");
    }

    /** Leaves an order in its table, and the update of the count unread. */
    private void writeUncountedOrder() {
        write("orders", "a", 100);
        app.start();
        app.interruptWhen(() -> app.committedRecords("app-orders-changelog").size() == 4);
        app.stop(true);
        assertThat(app.committedRecords("app-counts-changelog")).noneMatch(row -> row.timestamp() == 100);
    }

    private void run(String store, Reader reader) {
        warnings.addAll(Warnings.of("io.streamwright.change.fill.LookupWatch", () -> {
            app.deploy(build(store, reader));
            app.runUntil(
                    "all tasks are assigned",
                    () -> app.instances().stream()
                            .allMatch(instance -> instance.hasStarted()
                                    && instance.tasks().size() == app.tasks().size()));
            app.runFor(10_000);
            app.stop(false);
        }));
    }

    private void write(String topic, String key, long timestamp) {
        app.write(List.of(new ProducerRecord<>(topic, null, timestamp, key, 1L)));
    }

    private void assertFound(long count) {
        assertThat(app.read("found")).map(TestRecord::value).containsExactly(count);
    }

    private static void join(KStream<String, Long> events, KTable<String, Long> counts) {
        events.leftJoin(counts, (event, count) -> count).to("found");
    }

    private static void setAlarms(KStream<String, Long> events, KTable<String, Long> counts) {
        String store = counts.queryableStoreName();
        events.process(new Alarms(store), store).to("found");
    }

    private Topology build(String store, Reader reader) {
        var builder = new StreamsBuilder();
        reader.add(
                builder.stream("events"),
                builder.<String, Long>table("orders", Materialized.as("orders"))
                        .groupBy((order, value) -> KeyValue.pair("all", value), Grouped.as(grouping))
                        .count(Materialized.as(store)));
        return builder.build();
    }

    private interface Reader {
        void add(KStream<String, Long> events, KTable<String, Long> counts);
    }

    /** Looks each record's key up at event time 50. */
    private record Alarms(String store) implements ProcessorSupplier<String, Long, String, Long> {
        private static final TimerStore<String, String> TIMERS =
                new TimerStore<>("timers", Serdes.String(), Serdes.String());

        @Override
        public Set<StoreBuilder<?>> stores() {
            return Set.of(TIMERS.builder());
        }

        @Override
        public Processor<String, Long, String, Long> get() {
            return new Processor<>() {
                private Timers<String, String> timers;

                @Override
                public void init(ProcessorContext<String, Long> context) {
                    TimestampedKeyValueStore<String, Long> rows = context.getStateStore(store);
                    timers = context.timers(
                            TIMERS,
                            timer -> context.forward(new Record<>(
                                    timer.key(), ValueAndTimestamp.getValueOrNull(rows.get(timer.key())), 50)));
                }

                @Override
                public void process(Record<String, Long> record) {
                    timers.setInEventTime(record.key(), "alarm", 50, "");
                }
            };
        }
    }
}
