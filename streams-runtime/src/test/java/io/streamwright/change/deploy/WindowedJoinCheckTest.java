package io.streamwright.change.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.errors.TopologyException;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Delayed;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.JoinWindows;
import io.streamwright.kstream.Joined;
import io.streamwright.kstream.KGroupedStream;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.Repartitioned;
import io.streamwright.kstream.SessionWindow;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.SlidingWindows;
import io.streamwright.kstream.StreamJoined;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.Suppressed.BufferConfig;
import io.streamwright.kstream.TableJoined;
import io.streamwright.kstream.TimeWindow;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.kstream.ValueTransformerWithKey;
import io.streamwright.kstream.Windowed;
import io.streamwright.kstream.WindowedSerdes;
import io.streamwright.log.client.KeyPartitioner;
import io.streamwright.processor.ProcessorContext;
import io.streamwright.processor.StreamPartitioner;
import io.streamwright.processor.api.ContextualFixedKeyProcessor;
import io.streamwright.processor.api.FixedKeyRecord;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import io.streamwright.state.TimestampedKeyValueStore;
import io.streamwright.state.TimestampedWindowStore;
import io.streamwright.state.ValueAndTimestamp;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.Partitioner;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each customer has a window, and one order whose value is the customer's key. */
final class WindowedJoinCheckTest {
    private static final int PARTITIONS = 3;
    private static final int CUSTOMERS = 30;
    private static final Duration HOUR = Duration.ofHours(1);
    private static final TimeWindows HOURS = TimeWindows.ofSizeWithNoGrace(HOUR);
    private static final Serde<Windowed<String>> KEYS =
            WindowedSerdes.timeWindowedSerdeFrom(String.class, HOUR.toMillis());

    /** Has the same bytes, but is no serde of {@link WindowedSerdes}, so {@code to()} hashes the window. */
    private static final Serde<Windowed<String>> OWN_KEYS = Serdes.serdeFrom(
            (topic, key) -> KEYS.serializer().serialize(topic, key),
            (topic, bytes) -> KEYS.deserializer().deserialize(topic, bytes));

    private AppHarness harness;

    @BeforeEach
    void open(@TempDir Path directory) {
        harness = new AppHarness(directory);
    }

    @AfterEach
    void close() {
        harness.close();
    }

    enum Join {
        STREAM_WITH_WINDOWS((orders, customers) -> orders.join(hoursOf(customers), (order, _) -> order)),
        STREAM_WITH_COGROUP((orders, customers) -> orders.join(
                customers
                        .<String>cogroup((_, value, _) -> value)
                        .windowedBy(HOURS)
                        .aggregate(() -> ""),
                (order, _) -> order)),
        STREAM_WITH_MAPPED_WINDOWS((orders, customers) ->
                orders.join(hoursOf(customers).mapValues(value -> value, store("mapped")), (order, _) -> order)),
        STREAM_WITH_FILTERED_WINDOWS((orders, customers) ->
                orders.join(hoursOf(customers).filter((_, value) -> value != null), (order, _) -> order)),
        TABLE_WITH_WINDOWS((orders, customers) -> orders.toTable(store("orders"))
                .join(hoursOf(customers), (order, _) -> order)
                .toStream()),
        STREAM_WITH_SLIDING_WINDOWS((orders, customers) -> orders.leftJoin(
                customers
                        .windowedBy(SlidingWindows.ofTimeDifferenceWithNoGrace(HOUR))
                        .reduce((_, newest) -> newest),
                (_, customer) -> customer)),
        STREAM_WITH_SUPPRESSED_WINDOWS((orders, customers) -> orders.join(
                hoursOf(customers).suppress(Suppressed.untilTimeLimit(Duration.ZERO, BufferConfig.unbounded())),
                (order, _) -> order)),
        STREAM_WITH_VERSIONS((orders, customers) -> orders.join(
                hoursOf(customers)
                        .toStream()
                        .toTable(Materialized.as(Stores.persistentVersionedKeyValueStore("versions", HOUR))),
                (order, _) -> order)),
        STREAM_WITH_FOREIGN_KEY_JOIN((orders, customers) -> orders.join(
                hoursOf(customers)
                        .join(
                                customers.reduce((_, newest) -> newest),
                                (String customer) -> customer,
                                (customer, _) -> customer),
                (order, _) -> order)),
        STREAM_WITH_WINDOWS_THAT_A_TRANSFORMER_READS((orders, customers) -> orders.join(
                customers
                        .windowedBy(HOURS)
                        .reduce((_, newest) -> newest, Materialized.as("hours"))
                        .transformValues(Unchanged::new, "hours"),
                (order, _) -> order)),
        OUTER_OF_TABLES((orders, customers) -> orders.toTable(store("orders"))
                .outerJoin(hoursOf(customers), (order, customer) -> order == null ? null : customer)
                .toStream()),
        OUTER_OF_STREAMS((orders, customers) -> orders.outerJoin(
                hoursOf(customers).toStream(),
                (order, customer) -> order == null ? null : customer,
                JoinWindows.ofTimeDifferenceWithNoGrace(HOUR),
                StreamJoined.with(KEYS, Serdes.String(), Serdes.String()))),
        STREAM_WITH_RESULTS((orders, customers) -> orders.join(
                hoursOf(customers).toStream(),
                (order, _) -> order,
                JoinWindows.ofTimeDifferenceWithNoGrace(HOUR),
                StreamJoined.with(KEYS, Serdes.String(), Serdes.String())));

        @SuppressWarnings("ImmutableEnumChecker") // the lambdas have no state
        private final BiFunction<
                        KStream<Windowed<String>, String>,
                        KGroupedStream<String, String>,
                        KStream<Windowed<String>, String>>
                join;

        Join(
                BiFunction<
                                KStream<Windowed<String>, String>,
                                KGroupedStream<String, String>,
                                KStream<Windowed<String>, String>>
                        join) {
            this.join = join;
        }

        Topology of(StreamsBuilder builder, UnaryOperator<KStream<Windowed<String>, String>> placement) {
            join.apply(placement.apply(windowed(builder)), customers(builder))
                    .selectKey((windowed, _) -> windowed.key())
                    .to("out");
            return builder.build();
        }

        Topology behindARepartition() {
            return of(new StreamsBuilder(), orders -> orders.repartition(hashed("orders")));
        }
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource
    void otherSideIsRepartitioned_isRefused_andATopicInItsPlaceFindsAll(Join join) throws InterruptedException {
        createTopics(PARTITIONS);
        assertRefused(join.behindARepartition(), "misplaced:orders-repartition");

        var builder = new StreamsBuilder();
        Topology mended = join.of(builder, orders -> throughTopic(builder, orders, KEYS));

        assertThat(matches(mended)).isEqualTo(CUSTOMERS);
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource(
            names = {
                "TABLE_WITH_WINDOWS",
                "STREAM_WITH_FOREIGN_KEY_JOIN",
                "STREAM_WITH_WINDOWS_THAT_A_TRANSFORMER_READS"
            })
    void missesAreAccepted_runsWithThem(Join join) throws InterruptedException {
        createTopics(PARTITIONS);

        assertMisses(join.behindARepartition(), "misplaced:orders-repartition");
    }

    /** Each takes windowed results with the value "c" and orders with the value "o", and has a known result if they meet. */
    enum Merge {
        AGGREGATION(
                "co",
                (results, orders) -> results.merge(orders)
                        .groupByKey(Grouped.keySerde(KEYS))
                        .reduce(String::concat)
                        .toStream((windowed, _) -> windowed.key())),
        WINDOWS_OF_WINDOWS(
                "co",
                (results, orders) -> results.merge(orders)
                        .groupByKey(Grouped.keySerde(KEYS))
                        .windowedBy(HOURS)
                        .reduce(String::concat)
                        .toStream((windowed, _) -> windowed.key().key())),
        COGROUP(
                "co",
                (results, orders) -> results.groupByKey()
                        .<String>cogroup((_, value, sum) -> sum + value)
                        .cogroup(orders.groupByKey(), (_, value, sum) -> sum + value)
                        .aggregate(() -> "", store("both"))
                        .toStream((windowed, _) -> windowed.key())),
        TO_TABLE(
                "o",
                (results, orders) -> results.merge(orders)
                        .toTable(store("both"))
                        .groupBy((windowed, value) -> KeyValue.pair(windowed.key(), value))
                        .reduce(String::concat, (sum, value) -> sum.replace(value, ""))
                        .toStream()),
        DISTINCT(
                "c",
                (results, orders) -> results.merge(orders)
                        .distinct(HOUR, Materialized.with(KEYS, null))
                        .selectKey((windowed, _) -> windowed.key())),
        JOIN(
                "o",
                (results, orders) -> results.merge(orders)
                        .join(results.toTable(store("results")), (value, _) -> value)
                        .selectKey((windowed, _) -> windowed.key()));

        private final String expected;

        @SuppressWarnings("ImmutableEnumChecker") // the lambdas have no state
        private final BiFunction<
                        KStream<Windowed<String>, String>, KStream<Windowed<String>, String>, KStream<String, String>>
                merge;

        Merge(
                String expected,
                BiFunction<
                                KStream<Windowed<String>, String>,
                                KStream<Windowed<String>, String>,
                                KStream<String, String>>
                        merge) {
            this.expected = expected;
            this.merge = merge;
        }

        Topology of(
                StreamsBuilder builder,
                UnaryOperator<KStream<Windowed<String>, String>> ofResults,
                UnaryOperator<KStream<Windowed<String>, String>> ofOrders) {
            merge.apply(
                            ofResults.apply(results(builder).mapValues(_ -> "c")),
                            ofOrders.apply(windowed(builder).mapValues(_ -> "o")))
                    .mapValues(value -> expected.equals(value) ? value : null)
                    .to("out");
            return builder.build();
        }

        Topology withRepartitionedOrders(UnaryOperator<KStream<Windowed<String>, String>> ofResults) {
            return of(new StreamsBuilder(), ofResults, orders -> orders.repartition(hashed("orders")));
        }
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource
    void mergedWithRepartitionedKeys_isRefused_andRunsWithMissesIfAccepted(Merge merge) throws InterruptedException {
        createTopics(PARTITIONS);

        assertRefusedForMisses(merge.withRepartitionedOrders(results -> results), "misplaced:orders-repartition");
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource
    void mergedWithATopicOfWindows_findsAll(Merge merge) throws InterruptedException {
        createTopics(PARTITIONS);
        var builder = new StreamsBuilder();
        Topology topology = merge.of(builder, results -> results, orders -> throughTopic(builder, orders, KEYS));

        assertThat(matches(topology)).isEqualTo(CUSTOMERS);
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource
    void bothMergedSidesAreRepartitioned_findsAll(Merge merge) throws InterruptedException {
        createTopics(PARTITIONS);
        Topology topology = merge.withRepartitionedOrders(results -> results.repartition(hashed("results")));

        assertThat(matches(topology)).isEqualTo(CUSTOMERS);
    }

    @Test
    void mergedStreamIsRepartitioned_findsAll() throws InterruptedException {
        createTopics(PARTITIONS);
        var builder = new StreamsBuilder();
        results(builder)
                .merge(windowed(builder).repartition(hashed("orders")))
                .repartition(hashed("merged"))
                .groupByKey()
                .count()
                .toStream((windowed, _) -> windowed.key())
                .mapValues(count -> count == 2 ? "both" : null)
                .to("out");

        assertThat(matches(builder.build())).isEqualTo(CUSTOMERS);
    }

    @Test
    void mergedWithChangedKeys_isRepartitionedAsAWhole_andFindsAll() throws InterruptedException {
        createTopics(PARTITIONS);
        Topology topology = Merge.AGGREGATION.of(new StreamsBuilder(), results -> results, orders -> orders);

        assertThat(matches(topology)).isEqualTo(CUSTOMERS);
    }

    @Test
    void mergedStreamReachesNoStoreByKey_runs() throws InterruptedException {
        createTopics(PARTITIONS);
        var builder = new StreamsBuilder();
        results(builder)
                .merge(windowed(builder).repartition(hashed("orders")))
                .delay(Delayed.<Windowed<String>, String>inEventTime(Duration.ZERO)
                        .withSerdes(KEYS, null))
                .toTable()
                .toStream((windowed, _) -> windowed.key())
                .to("out");

        assertThat(matches(builder.build())).isEqualTo(CUSTOMERS);
    }

    @Test
    void mergedStreamLooksUpATableThatIsInEveryPartition_findsAll() throws InterruptedException {
        createTopics(PARTITIONS);
        var builder = new StreamsBuilder();
        KStream<Windowed<String>, String> results = results(builder);
        KTable<Windowed<String>, String> everywhere = results.repartition(
                        hashed("everywhere").withStreamPartitioner((_, _, _, _) -> Optional.of(Set.of(0, 1, 2))))
                .toTable(store("everywhere"));
        results.mapValues(_ -> "c")
                .merge(windowed(builder).repartition(hashed("orders")))
                .join(everywhere, (value, _) -> value.equals("c") ? null : value)
                .filter((_, order) -> order != null)
                .selectKey((windowed, _) -> windowed.key())
                .to("out");

        assertThat(matches(builder.build())).isEqualTo(CUSTOMERS);
    }

    @Test
    void sessionsAreJoinedWithRepartitionedKeys_isRefused() throws InterruptedException {
        createTopics(PARTITIONS);
        var builder = new StreamsBuilder();
        builder.<String, String>stream("orders")
                .selectKey((_, customer) -> new Windowed<>(customer, new SessionWindow(1, 1)))
                .repartition(hashed("orders").withKeySerde(WindowedSerdes.sessionWindowedSerdeFrom(String.class)))
                .join(
                        customers(builder)
                                .windowedBy(SessionWindows.ofInactivityGapWithNoGrace(HOUR))
                                .reduce((_, newest) -> newest),
                        (order, _) -> order)
                .selectKey((windowed, _) -> windowed.key())
                .to("out");

        assertRefusedForMisses(builder.build(), "misplaced:orders-repartition");
    }

    @Test
    void windowsOfWindowsAreRepartitionedOnOneSide_isRefused() throws InterruptedException {
        createTopics(PARTITIONS);

        assertRefusedForMisses(windowsOfWindows(results -> results), "misplaced:orders-repartition");
    }

    @Test
    void windowsOfWindowsAreRepartitionedOnBothSides_findsAll() throws InterruptedException {
        createTopics(PARTITIONS);

        assertThat(matches(windowsOfWindows(results -> results.repartition(hashed("results")))))
                .isEqualTo(CUSTOMERS);
    }

    @Test
    void resultsAreReadFromATopic_andOtherSideIsRepartitioned_isRefused() throws InterruptedException {
        createTopics(PARTITIONS);
        var builder = new StreamsBuilder();

        assertRefusedForMisses(
                Merge.AGGREGATION.of(
                        builder,
                        results -> throughTopic(builder, results, KEYS),
                        orders -> orders.repartition(hashed("orders"))),
                "misplaced:orders-repartition");
    }

    @Test
    void topicIsWrittenWithAnotherSerdeOfWindows_isRefused() throws InterruptedException {
        createTopics(PARTITIONS);
        var builder = new StreamsBuilder();

        assertRefusedForMisses(
                Join.TABLE_WITH_WINDOWS.of(builder, orders -> throughTopic(builder, orders, OWN_KEYS)),
                "misplaced:windows");
    }

    @Test
    void topicWithAnotherSerdeOfWindowsMeetsARepartition_findsAll() throws InterruptedException {
        createTopics(PARTITIONS);
        var builder = new StreamsBuilder();
        Topology topology = Merge.JOIN.of(
                builder,
                results -> throughTopic(builder, results, OWN_KEYS),
                orders -> orders.repartition(hashed("orders")));

        assertThat(matches(topology)).isEqualTo(CUSTOMERS);
    }

    @Test
    void onlyOneSinkOfATopicHasAPartitioner_isRefused() throws InterruptedException {
        createTopics(PARTITIONS);
        var builder = new StreamsBuilder();
        Topology topology = Join.TABLE_WITH_WINDOWS.of(builder, orders -> {
            orders.filter((_, customer) -> customer.length() == 1)
                    .to("windows", Produced.with(OWN_KEYS, null, byBaseKey()));
            return throughTopic(builder, orders.filter((_, customer) -> customer.length() > 1), OWN_KEYS);
        });

        assertRefusedForMisses(topology, "misplaced:windows");
    }

    @Test
    void topicOfWindowsIsReadByBaseKey_findsAll() throws InterruptedException {
        createTopics(PARTITIONS);
        var builder = new StreamsBuilder();
        results(builder).to("windows");
        Serde<String> baseKeys = Serdes.serdeFrom(
                new StringSerializer(),
                (topic, bytes) -> KEYS.deserializer().deserialize(topic, bytes).key());
        builder.<String, String>stream("orders")
                .selectKey((_, customer) -> customer)
                .join(
                        builder.stream("windows", Consumed.<String, String>with(baseKeys, null))
                                .toTable(Materialized.with(Serdes.String(), Serdes.String())),
                        (order, _) -> order)
                .to("out");

        assertThat(matches(builder.build())).isEqualTo(CUSTOMERS);
    }

    @Test
    void optimizerSharesTheRepartitionTopic_isRefused() throws InterruptedException {
        createTopics(PARTITIONS);
        var builder = new StreamsBuilder();
        KStream<Windowed<String>, String> orders = windowed(builder);
        orders.groupByKey(Grouped.with("shared", KEYS, null)).count();
        orders.join(hoursOf(customers(builder)), (order, _) -> order, Joined.with(KEYS, null, null))
                .selectKey((windowed, _) -> windowed.key())
                .to("out");

        assertRefusedForMisses(
                builder.build(harness.settings("topology.optimization", "all")), "misplaced:shared-repartition");
    }

    @Test
    void producerHasAPartitioner_findsAll() throws InterruptedException {
        createTopics(PARTITIONS);

        long found = matches(
                Join.STREAM_WITH_WINDOWS.behindARepartition(), "partitioner.class", WithoutWindows.class.getName());

        assertThat(found).isEqualTo(CUSTOMERS);
    }

    @Test
    void onePartition_findsAll() throws InterruptedException {
        createTopics(1);

        assertThat(matches(Join.STREAM_WITH_WINDOWS.behindARepartition())).isEqualTo(CUSTOMERS);
    }

    @Test
    void repartitionHasAPartitioner_findsAll() throws InterruptedException {
        createTopics(PARTITIONS);
        Topology topology = Join.STREAM_WITH_WINDOWS.of(
                new StreamsBuilder(),
                orders -> orders.repartition(hashed("orders").withStreamPartitioner(byBaseKey())));

        assertThat(matches(topology)).isEqualTo(CUSTOMERS);
    }

    @Test
    void bothSidesAreRepartitionedWithTheirWindows_findsAll() throws InterruptedException {
        createTopics(PARTITIONS);
        var builder = new StreamsBuilder();
        windowed(builder)
                .toTable(store("orders"))
                .join(
                        hoursOf(customers(builder))
                                .toStream()
                                .repartition(hashed("customers"))
                                .toTable(store("customers")),
                        (order, _) -> order)
                .toStream((windowed, _) -> windowed.key())
                .to("out");

        assertThat(matches(builder.build())).isEqualTo(CUSTOMERS);
    }

    @Test
    void repartitionedStreamsAreCogroupedInWindows_findsAll() throws InterruptedException {
        createTopics(PARTITIONS);
        var builder = new StreamsBuilder();
        customers(builder)
                .<String>cogroup((_, _, sum) -> sum + "c")
                .cogroup(
                        builder.<String, String>stream("orders").groupBy((_, customer) -> customer),
                        (_, _, sum) -> sum + "o")
                .windowedBy(HOURS)
                .aggregate(() -> "")
                .toStream((windowed, _) -> windowed.key())
                .filter((_, sum) -> sum.length() == 2)
                .to("out");

        assertThat(matches(builder.build())).isEqualTo(CUSTOMERS);
    }

    @Test
    void foreignKeyIsWindowed_isRefused_andAPartitionerFindsAll() throws InterruptedException {
        createTopics(PARTITIONS);
        assertRefused(byForeignKey(null), "misplaced:join-subscription-registration-topic");

        assertThat(matches(byForeignKey(byBaseKey()))).isEqualTo(CUSTOMERS);
    }

    @Test
    void windowsHaveAPlainForeignKey_findsAll() throws InterruptedException {
        createTopics(PARTITIONS);
        var builder = new StreamsBuilder();
        KTable<String, String> orders = builder.<String, String>stream("orders")
                .selectKey((_, customer) -> customer)
                .toTable();
        hoursOf(customers(builder))
                .join(orders, (String customer) -> customer, (_, order) -> order)
                .toStream((windowed, _) -> windowed.key())
                .to("out");

        assertThat(matches(builder.build())).isEqualTo(CUSTOMERS);
    }

    @Test
    void processorLooksUpTheWindowsOfARepartitionedKey_findsAll() throws InterruptedException {
        createTopics(PARTITIONS);
        var builder = new StreamsBuilder();
        customers(builder).windowedBy(HOURS).reduce((_, newest) -> newest, Materialized.as("hours"));
        builder.<String, String>stream("orders")
                .selectKey((_, customer) -> customer)
                .repartition()
                .processValues(HourOfCustomer::new, "hours")
                .to("out");

        assertThat(matches(builder.build())).isEqualTo(CUSTOMERS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void transformerOfWindowsLooksUpTheirBaseKeys_findsAll(boolean isJoined) throws InterruptedException {
        createTopics(PARTITIONS);
        var builder = new StreamsBuilder();
        builder.<String, String>stream("customers").repartition().toTable(Materialized.as("names"));
        KTable<Windowed<String>, String> hours =
                hoursOf(builder.<String, String>stream("orders").groupBy((_, customer) -> customer));
        KTable<Windowed<String>, String> named = hours.transformValues(NameOfCustomer::new, "names");
        (isJoined ? hours.join(named, (_, name) -> name) : named)
                .toStream((windowed, _) -> windowed.key())
                .to("out");

        assertThat(matches(builder.build())).isEqualTo(CUSTOMERS);
    }

    private static final class HourOfCustomer extends ContextualFixedKeyProcessor<String, String, String> {
        @Override
        public void process(FixedKeyRecord<String, String> order) {
            TimestampedWindowStore<String, String> hours = context().getStateStore("hours");
            context().forward(order.withValue(ValueAndTimestamp.getValueOrNull(hours.fetch(order.key(), 0))));
        }
    }

    private static final class NameOfCustomer implements ValueTransformerWithKey<Windowed<String>, String, String> {
        private TimestampedKeyValueStore<String, String> names;

        @Override
        public void init(ProcessorContext context) {
            names = context.getStateStore("names");
        }

        @Override
        public String transform(Windowed<String> hour, String order) {
            return ValueAndTimestamp.getValueOrNull(names.get(hour.key()));
        }

        @Override
        public void close() {}
    }

    private static final class Unchanged implements ValueTransformerWithKey<Windowed<String>, String, String> {
        @Override
        public void init(ProcessorContext context) {}

        @Override
        public String transform(Windowed<String> key, String value) {
            return value;
        }

        @Override
        public void close() {}
    }

    public static final class WithoutWindows implements Partitioner {
        @Override
        public int partition(String topic, Object key, byte[] bytes, Object value, byte[] valueBytes, Cluster cluster) {
            int windowBytes = topic.endsWith("orders-repartition") ? Long.BYTES : 0;
            return KeyPartitioner.partition(Arrays.copyOf(bytes, bytes.length - windowBytes), PARTITIONS);
        }

        @Override
        public void configure(Map<String, ?> settings) {}

        @Override
        public void close() {}
    }

    private static Topology windowsOfWindows(UnaryOperator<KStream<Windowed<String>, String>> ofResults) {
        var builder = new StreamsBuilder();
        hoursOf(windowed(builder).repartition(hashed("orders")).groupByKey())
                .join(hoursOf(ofResults.apply(results(builder)).groupByKey()), (order, _) -> order)
                .toStream((windowed, _) -> windowed.key().key())
                .to("out");
        return builder.build();
    }

    private static Topology byForeignKey(StreamPartitioner<Windowed<String>, Void> partitioner) {
        var builder = new StreamsBuilder();
        builder.<String, String>table("orders")
                .join(
                        hoursOf(customers(builder)),
                        (String customer) -> windowOf(customer),
                        (order, _) -> order,
                        TableJoined.<String, Windowed<String>>as("join").withOtherPartitioner(partitioner))
                .toStream()
                .to("out");
        return builder.build();
    }

    private static KStream<Windowed<String>, String> windowed(StreamsBuilder builder) {
        return builder.<String, String>stream("orders").selectKey((_, customer) -> windowOf(customer));
    }

    private static Windowed<String> windowOf(String customer) {
        return new Windowed<>(customer, new TimeWindow(0, HOUR.toMillis()));
    }

    private static KGroupedStream<String, String> customers(StreamsBuilder builder) {
        return builder.<String, String>stream("customers")
                .groupBy((key, _) -> key, Grouped.with("by-customer", Serdes.String(), Serdes.String()));
    }

    private static <K> KTable<Windowed<K>, String> hoursOf(KGroupedStream<K, String> records) {
        return records.windowedBy(HOURS).reduce((_, newest) -> newest);
    }

    private static KStream<Windowed<String>, String> results(StreamsBuilder builder) {
        return hoursOf(customers(builder)).toStream();
    }

    private static KStream<Windowed<String>, String> throughTopic(
            StreamsBuilder builder, KStream<Windowed<String>, String> records, Serde<Windowed<String>> keys) {
        records.to("windows", Produced.keySerde(keys));
        return builder.stream("windows", Consumed.with(keys, null));
    }

    private static Repartitioned<Windowed<String>, String> hashed(String name) {
        return Repartitioned.<Windowed<String>, String>as(name).withKeySerde(KEYS);
    }

    private static <V> StreamPartitioner<Windowed<String>, V> byBaseKey() {
        return (_, windowed, _, count) ->
                Optional.of(Set.of(KeyPartitioner.partition(windowed.key().getBytes(UTF_8), count)));
    }

    private static Materialized<Windowed<String>, String, KeyValueStore<Bytes, byte[]>> store(String name) {
        return Materialized.<Windowed<String>, String, KeyValueStore<Bytes, byte[]>>as(name + "-store")
                .withKeySerde(KEYS);
    }

    private void createTopics(int partitions) {
        List.of("customers", "orders", "windows", "out").forEach(topic -> harness.createTopic(topic, partitions));
    }

    private void assertRefused(Topology topology, String entry) {
        try (StreamsApp app = harness.app(topology, harness.settings())) {
            assertThat(catchThrowable(app::start))
                    .isInstanceOf(TopologyException.class)
                    .hasMessageContaining("would miss most matches")
                    .hasMessageContaining(entry);
        }
    }

    private void assertMisses(Topology topology, String entry) throws InterruptedException {
        assertThat(matches(topology, "deployment.accepted.changes", entry)).isBetween(1L, CUSTOMERS - 1L);
    }

    private void assertRefusedForMisses(Topology topology, String entry) throws InterruptedException {
        assertMisses(topology, entry);
        assertRefused(topology, entry);
    }

    /** Returns how many customers have a value in their last result. */
    private long matches(Topology topology, String... settings) throws InterruptedException {
        write("customers", "");
        harness.runToEnd(topology, settings);
        write("orders", "order of ");
        harness.runToEnd(topology, settings);
        Map<String, String> last = new HashMap<>();
        harness.read("out", new StringDeserializer()).forEach(result -> last.put(result.key(), result.value()));
        return last.values().stream().filter(Objects::nonNull).count();
    }

    private void write(String topic, String keyPrefix) {
        harness.write(
                topic,
                IntStream.range(0, CUSTOMERS)
                        .mapToObj(number -> new ProducerRecord<>(topic, null, 1L, keyPrefix + number, "" + number))
                        .toList());
    }
}
