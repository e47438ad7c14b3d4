package io.streamwright.change.fill;

import static com.google.common.base.Preconditions.checkState;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Longs;
import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.change.correct.OutputsFixture;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.TableJoined;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.Serializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/** An updated left row leaves the right row to which it has subscribed, whatever foreign key its old value has now. */
@ParameterizedClass
@CsvSource({"false, false", "false, true", "true, false", "true, true"})
final class ChangedForeignKeysTest extends OutputsFixture {
    private static final String ADDED = "app-orders-streamwright-added-changelog";
    private static final String SUBSCRIPTIONS = "app-join-subscription-store-changelog";

    @Parameter(0)
    boolean isLeftJoin;

    @Parameter(1)
    boolean hasStore;

    @BeforeEach
    void writeProducts() {
        write("others", "p1=1000", "p2=2000");
    }

    private KTable<String, Long> join(
            KTable<String, Long> orders, KTable<String, Long> products, Function<Long, String> product) {
        TableJoined<String, String> name = TableJoined.as("join");
        if (isLeftJoin) {
            return hasStore
                    ? orders.leftJoin(products, product, ChangedForeignKeysTest::sum, name, Materialized.as("kept"))
                    : orders.leftJoin(products, product, ChangedForeignKeysTest::sum, name);
        }
        return hasStore
                ? orders.join(products, product, Long::sum, name, Materialized.as("kept"))
                : orders.join(products, product, Long::sum, name);
    }

    private static Long sum(Long order, Long price) {
        return price == null ? order : order + price;
    }

    private String lastDigit(Long order) {
        return "p" + order % 10;
    }

    private String tens(Long order) {
        return "p" + order / 10;
    }

    private View by(Function<Long, String> product) {
        return (orders, products) -> to(join(orders, products, product));
    }

    @Test
    void newKeysHaveNoMatch_formerResultsAndSubscriptionsGo() {
        run(by(this::lastDigit), "a=51", "b=51", "c=52", "d=52");

        run(by(this::tens), "a=", "b=53", "c=52");

        assertExactly(isLeftJoin ? "{b=53, c=52, d=2052}" : "{d=2052}");
        assertThat(rowsIn(SUBSCRIPTIONS)).isEqualTo(3);
    }

    @Test
    void newKeysAreNull_formerResultsAndSubscriptionsGo() {
        run(by(this::lastDigit), "a=51", "b=51");

        run(by(_ -> null), "a=", "b=53");

        assertExactly(isLeftJoin ? "{b=53}" : "{}");
        assertThat(rowsIn(SUBSCRIPTIONS)).isZero();
    }

    @Test
    void filterIsTightened_formerResultsSubscriptionsAndNotesGo() {
        Function<Long, View> above = minimum ->
                (orders, products) -> to(join(orders.filter((_, order) -> order > minimum), products, this::lastDigit));
        run(above.apply(0L), "a=11", "b=11", "c=201", "d=-1");
        run(above.apply(0L), "d=-2");
        assertThat(app.read("out")).hasSize(3);

        run(above.apply(100L), "a=", "b=12", "d=");

        assertExactly("{c=1201}");
        assertThat(app.read("out")).noneMatch(result -> result.key().equals("d"));
        assertThat(rowsIn(SUBSCRIPTIONS)).isOne();
        assertThat(rowsIn(ADDED)).isOne();
    }

    @Test
    void rightFilterIsTightened_resultsOfUpdatedRowsGo() {
        Function<Long, View> above = minimum ->
                (orders, products) -> to(join(orders, products.filter((_, price) -> price > minimum), this::lastDigit));
        write("others", "p3=5000", "p4=-1");
        run(above.apply(0L), "a=11", "b=12", "c=13", "d=14");
        write("others", "p4=-2");
        run(above.apply(0L));
        assertThat(app.read("out")).hasSize(isLeftJoin ? 4 : 3);

        write("others", "p1=");
        run(above.apply(3000L), "b=");

        assertExactly(isLeftJoin ? "{a=11, c=5013, d=14}" : "{c=5013}");
    }

    @Test
    void foreignKeysNeedTheirHeaders_formerSubscriptionsGo() {
        Function<Function<Long, String>, Topology> by = product -> {
            var builder = new StreamsBuilder();
            to(join(
                    builder.table("orders", Materialized.as("orders")),
                    builder.table(
                            "others", Consumed.with(new KeysWithHeader(), Serdes.Long()), Materialized.as("others")),
                    product));
            return builder.build(settings);
        };
        write("orders", "a=51", "b=51", "c=51");
        run(by.apply(this::lastDigit));
        write("orders", "c=61");
        run(by.apply(this::lastDigit));
        assertThat(app.read("out")).hasSize(4);

        write("orders", "a=", "b=51", "c=");
        run(by.apply(_ -> null));
        write("others", "p1=3000");
        run(by.apply(_ -> null));

        assertExactly(isLeftJoin ? "{b=51}" : "{}");
        assertThat(rowsIn(SUBSCRIPTIONS)).isZero();
    }

    /** Like a serde with schema ids in headers, it cannot read a foreign key without its header. The header differs each time. */
    private static final class KeysWithHeader implements Serde<String>, Serializer<String>, Deserializer<String> {
        private final AtomicLong calls = new AtomicLong();

        @Override
        public byte[] serialize(String topic, String key) {
            return key == null ? null : key.getBytes(UTF_8);
        }

        @Override
        public byte[] serialize(String topic, Headers headers, String key) {
            headers.add("schema", Longs.toByteArray(calls.incrementAndGet()));
            return serialize(topic, key);
        }

        @Override
        public String deserialize(String topic, byte[] key) {
            return key == null ? null : new String(key, UTF_8);
        }

        @Override
        public String deserialize(String topic, Headers headers, byte[] key) {
            checkState(!topic.endsWith("-fk") || headers.lastHeader("schema") != null);
            return deserialize(topic, key);
        }

        @Override
        public Serializer<String> serializer() {
            return this;
        }

        @Override
        public Deserializer<String> deserializer() {
            return this;
        }

        @Override
        public void configure(Map<String, ?> settings, boolean isKey) {}

        @Override
        public void close() {}
    }

    @Test
    void rowIsWrittenAgain_followsOnlyItsNewRightRow() {
        run(by(this::lastDigit), "a=21");
        run(by(this::tens), "a=21");

        write("others", "p1=3000");
        run(by(this::tens));
        assertExactly("{a=2021}");
        write("others", "p1=");
        run(by(this::tens));
        assertExactly("{a=2021}");
        write("others", "p2=4000");
        run(by(this::tens));

        assertExactly("{a=4021}");
    }

    @Test
    void formerRightRowsChangeWhileRowsAreWrittenAgain_theirResponsesDoNotLast() {
        write("others", "p3=1", "p4=1", "p5=1", "p6=1");
        String[] orders = IntStream.range(0, 20)
                .mapToObj(row -> row + "=2" + (3 + row % 4))
                .toArray(String[]::new);
        run(by(this::lastDigit), orders);

        write("others", "p3=2", "p4=", "p5=2", "p6=");
        run(by(this::tens), orders);

        assertThat(table())
                .hasSize(20)
                .allSatisfy((_, result) -> assertThat(result).isBetween(2023L, 2026L));
    }

    @Test
    void resultsAreTotalled_updatedRowsCountByTheirNewKeys() {
        Function<Function<Long, String>, View> total =
                product -> (orders, products) -> to(join(orders, products, product)
                        .groupBy((_, value) -> KeyValue.pair("all", value), Grouped.as("groups"))
                        .reduce(Long::sum, (sum, old) -> sum - old, Materialized.as("total")));
        run(total.apply(this::lastDigit), "a=51", "b=51", "c=21");

        run(total.apply(this::tens), "a=", "b=53", "c=21");
        write("others", "p1=");
        run(total.apply(this::tens));

        assertExactly(isLeftJoin ? "{all=2074}" : "{all=2021}");
    }

    @Test
    void extractorLooksSomethingUp_deletedRowLeavesNothing() {
        var product = new AtomicLong(1);
        deploy(build(by(_ -> "p" + product.get())));
        write("orders", "a=10");
        app.runUntilQuiet(1_000);

        product.set(9);
        write("orders", "a=");
        app.runUntilQuiet(1_000);

        assertExactly("{}");
        assertThat(rowsIn(SUBSCRIPTIONS)).isZero();
        assertThat(rowsIn(ADDED)).isZero();
    }

    @Test
    void staleResponseHasRenewedARow_itHasOneSubscription() {
        Function<Long, View> plus = summand ->
                (orders, products) -> to(join(orders.mapValues(order -> order + summand), products, this::lastDigit));
        run(plus.apply(0L), "a=11");

        write("others", "p1=3000");
        run(plus.apply(1L));
        assertExactly("{a=2012}");
        assertThat(rowsIn(SUBSCRIPTIONS)).isOne();
        run(plus.apply(2L), "a=");

        assertExactly("{}");
        assertThat(rowsIn(SUBSCRIPTIONS)).isZero();
    }

    @Test
    void rowsAreFromBeforeTheStore_theirKeysAreLearnt() {
        app.changeSetting("dsl.pure.functions", true);
        run(by(this::lastDigit), "a=51", "b=52");
        assertThat(app.cluster().topics().names()).doesNotContain(ADDED);
        app.removeSetting("dsl.pure.functions");
        run(by(this::lastDigit));
        assertThat(app.read("out")).hasSize(2);

        run(by(this::tens), "a=");

        assertExactly("{b=2052}");
        assertThat(rowsIn(SUBSCRIPTIONS)).isOne();
    }

    @Test
    void rowsChangeInARunWithoutTheStore_noResultIsRepeated() {
        run(by(this::lastDigit), "a=51");
        app.changeSetting("dsl.pure.functions", true);
        run(by(this::lastDigit), "a=52");
        app.removeSetting("dsl.pure.functions");
        int results = app.read("out").size();

        run(by(this::lastDigit), "a=62");

        assertThat(app.read("out")).hasSize(results + 1);
    }

    @Test
    void rowKeepsItsForeignKey_thatIsWrittenOnce() {
        run(by(this::lastDigit), "a=51");

        run(by(this::lastDigit), "a=61");

        assertThat(app.committedRecords(ADDED)).hasSize(1);
    }

    private int rowsIn(String changelog) {
        Map<ByteBuffer, byte[]> rows = new HashMap<>();
        app.committedRecords(changelog)
                .forEach(record -> rows.compute(ByteBuffer.wrap(record.key()), (_, _) -> record.value()));
        return rows.size();
    }
}
