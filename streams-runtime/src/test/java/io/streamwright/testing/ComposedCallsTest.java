package io.streamwright.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.streamwright.StreamsBuilder;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.kstream.Async;
import io.streamwright.kstream.Delayed;
import io.streamwright.kstream.KStream;
import io.streamwright.state.KeyValueIterator;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls keep their promises before and behind other operators. */
@Tag("slow")
final class ComposedCallsTest {
    private static final Async<String, String> CHARGE = Async.as("charge");

    private final StreamsBuilder builder = new StreamsBuilder();
    private final List<Request> prices = new ArrayList<>();
    private final List<Request> charges = new ArrayList<>();

    private TopologyTestDriver driver;
    private TestInputTopic<String, String> in;
    private TestOutputTopic<String, String> out;

    private record Request(String item, String idempotencyKey, CompletableFuture<String> response) {
        void respond() {
            response.complete(item);
        }
    }

    @AfterEach
    void close() {
        driver.close();
    }

    // ---- idempotency keys

    @Test
    void equalItemsArePricedAroundAnotherOrder_eachHasItsOwnKey() {
        start(orders -> charge(price(split(orders))));
        in.pipeInput("ann", "tea,tea");
        in.pipeInput("bob", "jam");

        respondToAll();

        assertThat(prices).extracting(Request::item).containsExactly("tea", "jam", "tea");
        assertThat(keys()).hasSize(3);
    }

    @Test
    void pricesArriveInAnotherOrderAfterAnAbort_eachItemKeepsItsKey() {
        start(orders -> charge(price(split(orders))));
        driver.commitByHand();
        in.pipeInput("ann", "tea,jam");
        in.pipeInput("bob", "pie");
        respondToAll();

        driver.abort();
        for (String item : List.of("tea", "jam", "pie")) {
            prices.stream().filter(price -> price.item.equals(item)).forEach(Request::respond);
            driver.commit();
        }
        driver.commitEachRecord();
        respondToAll();

        assertThat(out.readValuesToList()).containsExactlyInAnyOrder("tea", "jam", "pie");
        assertThat(keys()).hasSize(3);
    }

    @Test
    void recordDiffersAfterAnAbort_onlyTheCommittedOneIsCharged() {
        var runs = new AtomicInteger();
        start(orders -> charge(orders.mapValues(item -> item + runs.incrementAndGet())));
        driver.commitByHand();
        in.pipeInput("ann", "tea");

        driver.abort();
        driver.commit();

        assertThat(charges).extracting(Request::item).containsExactly("tea2");
    }

    @Test
    void noCommitIsScheduled_callRequestsOne() {
        start(this::charge);
        driver.commitByHand();
        in.pipeInput("ann", "tea");
        assertThat(charges).isEmpty();

        driver.advanceWallClockTime(Duration.ofMillis(200));

        assertThat(charges).hasSize(1);
    }

    @Test
    void keyIsDeclined_callStartsAtOnce_andCannotReadIt() {
        start(orders -> charge(orders, CHARGE.withoutIdempotencyKey()));
        driver.commitByHand();

        in.pipeInput("ann", "tea");
        driver.commit();

        assertThat(changelogBytes("charge")).isZero();
        assertThat(topic("dead")
                        .readRecord()
                        .headers()
                        .lastHeader("__streams.errors.message")
                        .value())
                .asString(UTF_8)
                .contains("remove Async.withoutIdempotencyKey()");
    }

    @Test
    void recordComesOnThreePaths_eachHasItsOwnKey() {
        start(orders -> charge(
                orders.merge(price(orders)).merge(orders.mapValuesBlocking((key, item) -> item, Async.as("other")))));
        in.pipeInput("ann", "tea");
        in.pipeInput("bob", "tea");

        respondToAll();

        assertThat(keys()).hasSize(6);
    }

    @Test
    void timersForwardEqualRecordsAroundRestarts_eachHasOneKeyOfItsOwn() {
        start(orders -> charge(orders.delay(Delayed.inWallClockTime(Duration.ofSeconds(1)))));
        for (int order = 0; order < 2; order++) {
            in.pipeInput("ann", "tea", 5);
            driver.advanceWallClockTime(Duration.ofSeconds(1));
            restart();
            respondToAll();
        }

        assertThat(charges).hasSize(4);
        assertThat(keys()).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "true, 2"})
    void applicationStartsOver_onlyTheOffsetsOfASourceIdentifyTheSameCall(boolean repartitions, int keys) {
        start(orders -> charge(price(repartitions ? orders.repartition() : orders)));
        in.pipeInput("ann", "tea");
        respondToAll();

        driver.close();
        openDriver();
        in.pipeInput("ann", "tea");
        respondToAll();

        assertThat(keys()).hasSize(keys);
    }

    @Test
    void rowOfBdb322fd_keepsItsKey_whichTheSameInputStillGets() {
        start(orders -> charge(split(orders)));
        driver.<Integer, byte[]>getKeyValueStore("charge-pending")
                .put(
                        0,
                        HexFormat.of()
                                .parseHex(
                                        "00000000000000000100000001000000000000000500000003616e6e000000036a616d000000000000000269"
                                                + "6e00000000000000000000000000000000000000050100000003616e6e000000077465612c6a616d00000000"));
        driver.commit();
        restart();
        respondToAll();

        in.pipeInput("ann", "tea,jam", 5);
        respondToAll();

        assertThat(out.readValuesToList()).containsExactly("jam", "tea", "jam");
        assertThat(List.of(charges.get(0), charges.get(2)))
                .extracting(Request::idempotencyKey)
                .containsOnly("33d5f5bf6b323fa6d0765603d563991c");
    }

    // ---- sizes

    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void largeRecordIsChangedBeforeItsCall_hasOneResult_andLeavesNoRow(int growth) {
        String large = "0123456789".repeat(60_000);
        String changed = large.repeat(growth) + "!";
        start(orders -> price(orders.mapValues(any -> changed)).mapValues(item -> "same: " + item.equals(changed)));
        in.pipeInput("ann", large);

        restart();
        respondToAll();

        assertThat(out.readValuesToList()).containsExactly("same: true");
        assertNoRowIn("price-pending");
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 1_000, 10_000})
    void inputIsSplitIntoLines_changelogGrowsWithTheLines(int lines) {
        String order = order(lines);
        start(orders -> charge(split(orders)));

        in.pipeInput("ann", order);

        // The input once, and for each line its 99 bytes and a fixed overhead.
        assertThat(changelogBytes("charge")).isBetween(order.length() + 99L * lines, order.length() + 190L * lines);
        assertThat(pendingCalls()).isEqualTo(lines);
    }

    @Test
    void linesReachASecondCallOneByOne_theirInputIsStoredOnce_andIsTheDeadLetterOfTheLast() {
        String order = order(100) + "bad";
        start(orders -> price(split(orders)).mapValuesBlocking((key, line, call) -> line.substring(4), CHARGE));
        in.pipeInput("ann", order);
        prices.get(0).respond();
        driver.commit();
        restart();

        respondToAll();

        assertThat(out.readValuesToList()).hasSize(100);
        assertThat(topic("dead").readValuesToList()).containsExactly(order);
        assertThat(changelogBytes("charge")).isLessThan(4L * order.length());
        assertNoRowIn("price-pending");
        assertNoRowIn("charge-pending");
    }

    @Test
    void resultsFanOutIntoAFullOperator_waitForRoom() {
        start(orders -> charge(split(price(orders)), CHARGE.withMaxPending(10)));
        IntStream.range(0, 20).forEach(customer -> in.pipeInput("c" + customer, order(10)));

        prices.forEach(Request::respond);
        driver.commit();

        assertThat(pendingCalls()).isEqualTo(19 + 10);
        respondToAll();
        assertThat(out.readValuesToList()).hasSize(200);
    }

    // ---- futures and permits

    @ParameterizedTest
    @ValueSource(strings = {"abort", "restart", "timeouts"})
    void taskStopsWaitingForASharedFuture_allCallersGetItsResult(String event) {
        var rate = new CompletableFuture<String>();
        start(orders -> orders.mapValuesAsync((key, item) -> rate, CHARGE.withConcurrency(3)));
        driver.commitByHand();
        in.pipeInput("ann", "tea");
        in.pipeInput("bob", "jam");

        switch (event) {
            case "abort" -> driver.abort();
            case "restart" -> restart();
            default -> IntStream.range(0, 6).forEach(any -> driver.advanceWallClockTime(CHARGE.timeout()));
        }
        rate.complete("1.1");
        driver.commitEachRecord();

        assertThat(out.readValuesToList()).containsExactly("1.1", "1.1");
    }

    @Test
    void abortLeavesACallInFlight_itKeepsItsPermitUntilItsTimeoutCancelsIt() {
        start(orders -> orders.mapValuesAsync((key, item) -> request(prices, item, ""), CHARGE.withConcurrency(1)));
        driver.commitByHand();
        in.pipeInput("ann", "tea");

        driver.abort();
        driver.advanceWallClockTime(Duration.ofSeconds(10));
        assertThat(prices).hasSize(1);
        driver.advanceWallClockTime(CHARGE.timeout());

        assertThat(prices).extracting(price -> price.response.isCancelled()).containsExactly(true, false);
    }

    @Test
    void stageCannotBeCancelled_keepsItsPermitUntilItEnds() {
        start(orders -> orders.mapValuesAsync(
                (key, item) -> request(prices, item, "").minimalCompletionStage(), CHARGE.withConcurrency(1)));
        in.pipeInput("ann", "tea");

        IntStream.range(0, 4).forEach(any -> driver.advanceWallClockTime(CHARGE.timeout()));
        assertThat(prices).hasSize(1);
        respondToAll();

        assertThat(out.readValuesToList()).containsExactly("tea");
    }

    // ---- errors and headers

    @ParameterizedTest
    @CsvSource({
        "57P01, 0, true", "08006, 0, true", "40P01, 0, true", "53300, 0, true", "25006, 0, true", "HY000, 1205, true",
        "08004, 1040, true", ", 5, true", "08004, 0, false", "23505, 0, false", "42000, 1064, false", ", 0, false"
    })
    void sqlError_isRetriedByItsStateAndCode(String state, int code, boolean isRetried) {
        start(this::price);
        in.pipeInput("ann", "tea");

        prices.get(0).response.completeExceptionally(new IllegalStateException(new SQLException("", state, code)));
        driver.commit();
        driver.advanceWallClockTime(Duration.ofSeconds(1));
        respondToAll();

        assertThat((isRetried ? out : topic("dead")).readValuesToList()).containsExactly("tea");
    }

    @ParameterizedTest
    @CsvSource({"call, trace", "call, type", "delay, trace", "delay, type"})
    void serdeWritesATypeHeader_resultHasOnlyTheRecordsOwn(String operator, String header) {
        Serde<String> typed = Serdes.serdeFrom(
                new StringSerializer() {
                    @Override
                    public byte[] serialize(String topic, Headers headers, String item) {
                        headers.remove("type").add("type", "item".getBytes(UTF_8));
                        return serialize(topic, item);
                    }
                },
                new StringDeserializer() {
                    @Override
                    public String deserialize(String topic, Headers headers, byte[] item) {
                        return deserialize(topic, headers.lastHeader("type").value()) + " " + deserialize(topic, item);
                    }
                });
        start(orders -> operator.equals("call")
                ? charge(orders, Async.with(null, typed))
                : orders.delay(Delayed.<String, String>inWallClockTime(Duration.ofSeconds(1))
                                .withSerdes(null, typed))
                        .mapValues(item -> item));
        Headers own = new RecordHeaders().add(header, new byte[] {7});
        in.pipeInput(new TestRecord<>("ann", "tea", own, 5L));

        restart();
        driver.advanceWallClockTime(Duration.ofSeconds(1));
        respondToAll();

        assertThat(out.readRecordsToList()).containsExactly(new TestRecord<>("ann", "item tea", own, 5L));
    }

    private static String order(int lines) {
        return ("x".repeat(99) + ",").repeat(lines);
    }

    private static KStream<String, String> split(KStream<String, String> orders) {
        return orders.flatMapValues(order -> Splitter.on(',').omitEmptyStrings().split(order));
    }

    private KStream<String, String> price(KStream<String, String> items) {
        return items.mapValuesAsync((key, item) -> request(prices, item, ""), Async.as("price"));
    }

    private KStream<String, String> charge(KStream<String, String> items) {
        return charge(items, CHARGE);
    }

    private KStream<String, String> charge(KStream<String, String> items, Async<String, String> options) {
        return items.mapValuesAsync((key, item, call) -> request(charges, item, call.idempotencyKey()), options);
    }

    private static CompletableFuture<String> request(List<Request> requests, String item, String idempotencyKey) {
        var request = new Request(item, idempotencyKey, new CompletableFuture<>());
        requests.add(request);
        return request.response;
    }

    /** Responds to one request after another, prices first, including those that the responses cause. */
    private void respondToAll() {
        for (int priced = 0, charged = 0; priced < prices.size() || charged < charges.size(); ) {
            (priced < prices.size() ? prices.get(priced++) : charges.get(charged++)).respond();
            driver.advanceWallClockTime(Duration.ZERO);
        }
    }

    private Set<String> keys() {
        return charges.stream().map(Request::idempotencyKey).collect(Collectors.toSet());
    }

    private void start(UnaryOperator<KStream<String, String>> operators) {
        operators.apply(builder.stream("in")).to("out");
        openDriver();
    }

    private void openDriver() {
        var settings = new Properties();
        settings.put("application.id", "shop");
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        settings.put("processing.exception.handler", LogAndContinueProcessingExceptionHandler.class);
        settings.put("errors.dead.letter.queue.topic.name", "dead");
        driver = new TopologyTestDriver(builder.build(), settings);
        in = driver.createInputTopic("in", new StringSerializer(), new StringSerializer());
        out = topic("out");
    }

    private void restart() {
        driver.crash();
        driver.restart();
    }

    private TestOutputTopic<String, String> topic(String name) {
        return driver.createOutputTopic(name, new StringDeserializer(), new StringDeserializer());
    }

    private long changelogBytes(String operator) {
        return driver
                .createOutputTopic(
                        "shop-" + operator + "-pending-changelog",
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer())
                .readKeyValuesToList()
                .stream()
                .mapToLong(row -> row.key.length + (row.value == null ? 0L : row.value.length))
                .sum();
    }

    private void assertNoRowIn(String store) {
        try (KeyValueIterator<Object, Object> rows =
                driver.getKeyValueStore(store).all()) {
            assertThat(rows.hasNext()).as("a row in " + store).isFalse();
        }
    }

    private int pendingCalls() {
        return driver.metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals("pending-calls"))
                .mapToInt(metric -> ((Number) metric.metricValue()).intValue())
                .sum();
    }
}
