package io.streamwright.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.errors.AbortableTransactionException;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.ErrorClassifier;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.errors.ProducerRetriableTransactionException;
import io.streamwright.kstream.Async;
import io.streamwright.kstream.AsyncCall;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.Record;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls are futures that the test completes, and time passes only by the driver's clock. */
class AsyncCallsTest {
    private static final Async<String, String> OPTIONS = Async.as("score");

    private final StreamsBuilder builder = new StreamsBuilder();
    private final Properties settings = new Properties();
    private final List<Call> calls = new ArrayList<>();

    private TopologyTestDriver driver;
    private TestInputTopic<String, String> in;
    private TestOutputTopic<String, String> out;

    private record Call(String value, String idempotencyKey, CompletableFuture<String> future) {}

    @AfterEach
    void close() {
        if (driver != null) {
            driver.close();
        }
    }

    @Test
    void resultsOfOneKey_keepTheirOrder_andOtherKeysOvertake() {
        start(OPTIONS);
        in.pipeInput("a", "a1");
        in.pipeInput("a", "a2");
        in.pipeInput("b", "b1");
        in.pipeInput(null, "n1");
        in.pipeInput(null, "n2");
        assertThat(called()).containsExactly("a1", "b1", "n1", "n2");

        complete("n2", "b1", "a1");
        assertThat(out.readValuesToList()).containsExactly("N2", "B1", "A1");
        complete("a2", "n1");

        assertThat(out.readValuesToList()).containsExactly("A2", "N1");
    }

    @Test
    void resultAfterARestart_hasTheKeyTimestampAndHeaders() {
        start(OPTIONS);
        Headers headers = new RecordHeaders().add("trace", new byte[] {7});
        in.pipeInput(new TestRecord<>("a", "a1", headers, 42L));

        driver.crash();
        driver.restart();
        complete("a1");

        assertThat(out.readRecordsToList()).containsExactly(new TestRecord<>("a", "A1", headers, 42L));
    }

    @Test
    void concurrencyIsReached_furtherCallsWait() {
        start(OPTIONS.withConcurrency(2));
        List.of("a", "b", "c", "d", "e", "f").forEach(key -> in.pipeInput(key, key));
        assertThat(called()).containsExactly("a", "b");

        complete("b");

        assertThat(out.readValuesToList()).containsExactly("B");
        assertThat(called()).containsExactly("a", "b", "c");
    }

    @Test
    void rate_spacesTheCalls() {
        start(OPTIONS.withRate(2));
        List.of("a", "b", "c").forEach(key -> in.pipeInput(key, key));

        driver.advanceWallClockTime(Duration.ofMillis(499));
        assertThat(called()).containsExactly("a");
        driver.advanceWallClockTime(Duration.ofMillis(1));

        assertThat(called()).containsExactly("a", "b");
    }

    @Test
    void hotKeyWithMoreRecordsThanTheConcurrency_stallsNoOtherKey() {
        start(OPTIONS.withConcurrency(2));
        IntStream.range(0, 300).forEach(number -> in.pipeInput("hot", "hot" + number));
        in.pipeInput("b", "b");

        complete("b");

        assertThat(out.readValuesToList()).containsExactly("B");
    }

    @Test
    void timeout_repeatsTheCall_andIgnoresTheFirstCompletion() {
        // Unlike a CompletableFuture, a minimal stage cannot be cancelled, and so can still complete.
        start(stream -> stream.mapValuesAsync(
                (key, value, call) -> call(value, call).minimalCompletionStage(),
                OPTIONS.withTimeout(Duration.ofSeconds(5))));
        in.pipeInput("a", "a1");
        driver.advanceWallClockTime(Duration.ofSeconds(5));
        driver.advanceWallClockTime(Duration.ofMillis(100));
        assertThat(called()).containsExactly("a1", "a1");

        assertThat(calls.get(0).future.complete("stale")).isTrue();
        assertThat(out.isEmpty()).isTrue();
        complete("a1");

        assertThat(out.readValuesToList()).containsExactly("A1");
    }

    @Test
    void idempotencyKey_survivesAbortsAndRestarts_andDiffersBetweenEqualRecords() {
        start(stream -> score(stream.flatMapValues(value -> List.of(value, value)), OPTIONS));
        driver.commitByHand();
        in.pipeInput(null, "x");
        driver.commit();
        in.pipeInput(null, "x");
        driver.abort();
        driver.advanceWallClockTime(Duration.ofSeconds(1));
        driver.crash();
        driver.restart();
        driver.commit();

        assertThat(calls.stream()
                        .collect(Collectors.groupingBy(Call::idempotencyKey, Collectors.counting()))
                        .values())
                .containsExactlyInAnyOrder(3L, 3L, 1L, 1L);

        List.copyOf(calls).forEach(call -> call.future.complete(call.idempotencyKey));
        driver.advanceWallClockTime(Duration.ofSeconds(1));
        driver.commit();

        assertThat(out.readValuesToList())
                .as("one result for each call, however often it was made")
                .hasSize(4)
                .doesNotHaveDuplicates();
    }

    @Test
    void serviceIsDownForTenMinutes_inputPauses_andAllResultsFollow() {
        withDeadLetters();
        var isDown = new AtomicBoolean(true);
        Set<String> seen = new HashSet<>();
        start(stream -> stream.mapValuesBlocking(
                (key, value) -> {
                    seen.add(key);
                    if (isDown.get()) {
                        throw new UncheckedIOException(new ConnectException("refused"));
                    }
                    return value;
                },
                OPTIONS.withMaxPending(100)));
        IntStream.range(0, 200).forEach(number -> in.pipeInput("key" + number, "value"));
        for (int second = 0; second < 600; second += 5) {
            driver.advanceWallClockTime(Duration.ofSeconds(5));
        }
        assertThat(seen).hasSizeLessThanOrEqualTo(100);
        assertThat(pendingCalls()).isEqualTo(seen.size());

        isDown.set(false);
        driver.advanceWallClockTime(Duration.ofSeconds(10));

        assertThat(out.readKeyValuesToList()).hasSize(200).doesNotHaveDuplicates();
        assertThat(deadLetters().isEmpty()).isTrue();
    }

    @Test
    void otherErrorAfterARestart_writesTheInputAsADeadLetter_andTheKeyContinues() {
        withDeadLetters();
        start(stream -> score(stream.map((key, value) -> KeyValue.pair("all", value + "!")), OPTIONS));
        in.pipeInput("a", "bad");
        in.pipeInput("b", "good");
        driver.crash();
        driver.restart();

        last("bad!").completeExceptionally(new IllegalArgumentException("no such order"));
        assertThat(deadLetters().readKeyValuesToList()).containsExactly(KeyValue.pair("a", "bad"));
        complete("good!");

        assertThat(out.readValuesToList()).containsExactly("GOOD!");
    }

    @Test
    void attemptsAreUsedUp_retriableErrorGoesToTheHandler() {
        withDeadLetters();
        start(stream -> stream.mapValuesAsync(
                (key, value, call) -> {
                    throw new ProducerRetriableTransactionException("busy at attempt " + call.attempt(), null);
                },
                OPTIONS.withMaxAttempts(2)));
        in.pipeInput("a", "a1");
        assertThat(deadLetters().isEmpty()).isTrue();

        driver.advanceWallClockTime(Duration.ofMillis(100));

        assertThat(deadLetters()
                        .readRecord()
                        .headers()
                        .lastHeader("__streams.errors.message")
                        .value())
                .asString(UTF_8)
                .isEqualTo("busy at attempt 2");
    }

    @Test
    void invalidConfiguration_stopsTheApplication_despiteAContinuingHandler() {
        withDeadLetters();
        settings.put(
                "transaction.error.classifier",
                ErrorClassifier.standard().withCategory(SecurityException.class, ErrorCategory.INVALID_CONFIGURATION));
        start(OPTIONS);
        in.pipeInput("a", "a1");

        last("a1").completeExceptionally(new SecurityException("wrong token"));

        assertThatThrownBy(() -> out.isEmpty()).hasStackTraceContaining("wrong token");
        assertThat(deadLetters().isEmpty()).isTrue();
    }

    @Test
    void resultKeepsAbortingItsTransaction_onlyItsRecordBecomesADeadLetter() {
        withDeadLetters();
        start(stream -> score(stream, OPTIONS).peek((key, value) -> {
            if (value.equals("BAD")) {
                throw new AbortableTransactionException("refused", null);
            }
        }));
        in.pipeInput("a", "bad");
        for (int abort = 0; abort < 12; abort++) { // ten within the limit, one beyond, and one after the probe
            complete("bad");
            driver.advanceWallClockTime(Duration.ofSeconds(1));
        }

        in.pipeInput("b", "good");
        complete("good", "bad");

        assertThat(out.readValuesToList()).containsExactly("GOOD");
        assertThat(deadLetters().readValuesToList()).containsExactly("bad");
    }

    @Test
    void resultAbortsItsTransactionAroundACommit_noLaterRecordIsBlamed() {
        withDeadLetters();
        var seenFirst = new AtomicInteger();
        start(stream -> stream.mapValuesBlocking((key, value) -> value, OPTIONS)
                .process(() -> new ContextualProcessor<String, String, String, String>() {
                    @Override
                    public void process(Record<String, String> record) {
                        if (record.value().equals("bad")) {
                            throw new AbortableTransactionException("refused", null);
                        }
                        context().forward(record);
                        if (record.value().equals("first") && seenFirst.incrementAndGet() == 2) {
                            context().commit();
                        }
                    }
                }));
        driver.commitByHand();

        for (String value : List.of("first", "bad", "last")) {
            in.pipeInput(value, value);
            IntStream.range(0, 5).forEach(any -> driver.advanceWallClockTime(Duration.ofMillis(500)));
        }
        driver.commit();

        assertThat(deadLetters().readValuesToList()).containsExactly("bad");
        assertThat(out.readValuesToList()).containsExactly("first", "last");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void slowResultIsRefusedAtItsCommit_whileOthersCommit_onlyItsRecordBecomesADeadLetter(int inSameTransaction) {
        withDeadLetters();
        start(OPTIONS);
        driver.commitByHand();
        driver.faults()
                .at(LogCall.COMMIT)
                .withRecord(record -> Arrays.equals(record.value(), "BAD".getBytes(UTF_8)))
                .always()
                .fail(() -> new AbortableTransactionException("refused", null));
        in.pipeInput("bad", "bad");
        List<String> expected = new ArrayList<>();

        for (int step = 0; step < 180; step++) {
            boolean completesBad = step % 10 == 9;
            for (int index = 0; index < (completesBad ? inSameTransaction : 3); index++) {
                in.pipeInput("key" + expected.size(), "v" + expected.size());
                expected.add("V" + expected.size());
            }
            driver.commit();
            open().stream()
                    .map(Call::value)
                    .filter(value -> !value.equals("bad"))
                    .forEach(this::complete);
            if (completesBad) {
                complete("bad");
            }
            driver.commit();
            driver.advanceWallClockTime(Duration.ofSeconds(1));
        }
        driver.commit();

        assertThat(deadLetters().readValuesToList()).containsExactly("bad");
        assertThat(out.readValuesToList()).containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void batch_startsWhenItIsFullOrHasWaited_andIsHalvedAroundABadRecord() {
        withDeadLetters();
        List<String> batches = new ArrayList<>();
        start(stream -> stream.mapValuesInBatches(
                4,
                Duration.ofMillis(50),
                records -> {
                    List<String> values = records.stream().map(AsyncCall::value).toList();
                    batches.add(String.join("", values));
                    return values.contains("x")
                            ? CompletableFuture.failedFuture(new IllegalArgumentException("x"))
                            : CompletableFuture.completedFuture(values);
                },
                OPTIONS));
        List.of("a", "b", "x", "c", "d").forEach(key -> in.pipeInput(key, key));
        assertThat(batches).containsExactly("abxc", "ab", "xc", "x", "c");

        driver.advanceWallClockTime(Duration.ofMillis(50));

        assertThat(out.readValuesToList()).containsExactly("a", "b", "c", "d");
        assertThat(deadLetters().readValuesToList()).containsExactly("x");
    }

    @Test
    void batchHasTooFewResults_failureSaysSo() {
        start(stream -> stream.mapValuesInBatches(
                1, Duration.ZERO, records -> CompletableFuture.completedFuture(List.<String>of()), OPTIONS));

        assertThatThrownBy(() -> in.pipeInput("a", "a")).hasMessageContaining("return one for each");
    }

    @Test
    void flatMap_forwardsAnyNumberOfResults() {
        start(stream -> stream.flatMapValuesAsync(
                (key, value) -> CompletableFuture.completedFuture(value == null ? null : List.of(value.split(" "))),
                OPTIONS));

        in.pipeInput("a", (String) null);
        in.pipeInput("a", "x y");

        assertThat(out.readValuesToList()).containsExactly("x", "y");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void windowBehindASlowCall_waitsForIt(boolean repartitions) {
        start(stream -> {
            KStream<String, String> scored = score(stream, OPTIONS);
            return (repartitions ? scored.groupBy((key, value) -> "all") : scored.groupByKey())
                    .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofMillis(10)))
                    .emitStrategy(EmitStrategy.onWindowClose())
                    .count()
                    .toStream((window, count) -> "at " + window.window().start())
                    .mapValues(count -> count.toString());
        });
        in.pipeInput("slow", "slow", 1);
        for (int number = 1; number <= 6; number++) {
            in.pipeInput("key" + number, "v" + number, 100L * number);
            complete("v" + number);
            driver.advanceWallClockTime(Duration.ofSeconds(10));
        }
        assertThat(out.isEmpty()).isTrue();

        complete("slow");

        assertThat(out.readKeyValuesToList()).hasSize(6).contains(KeyValue.pair("at 0", "1"));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    @Tag("slow")
    void abortsCrashesAndFailures_leaveOneResultForEachRecord_inKeyOrder(long seed) {
        var random = new Random(seed);
        start(OPTIONS.withConcurrency(4).withMaxPending(30).withTimeout(Duration.ofSeconds(3)));
        driver.commitByHand();
        Map<String, List<String>> expected = new HashMap<>();
        for (int step = 0; step < 300; step++) {
            List<Call> open = open();
            int dice = random.nextInt(40);
            if (dice < 14) {
                String key = "k" + random.nextInt(6);
                in.pipeInput(key, "v" + step);
                expected.computeIfAbsent(key, any -> new ArrayList<>()).add("V" + step);
            } else if (dice < 29 && !open.isEmpty()) {
                complete(open.get(random.nextInt(open.size())).value);
            } else if (dice < 31 && !open.isEmpty()) {
                open.get(0).future.completeExceptionally(new ConnectException());
            } else if (dice < 34) {
                driver.advanceWallClockTime(Duration.ofSeconds(1));
            } else if (dice < 37) {
                driver.commit();
            } else if (dice < 39) {
                driver.abort();
            } else {
                driver.crash();
                driver.restart();
            }
        }
        do {
            open().forEach(call -> complete(call.value));
            driver.advanceWallClockTime(Duration.ofSeconds(1));
        } while (pendingCalls() > 0);
        driver.commit();

        assertThat(out.readKeyValuesToList().stream()
                        .collect(Collectors.groupingBy(
                                result -> result.key, Collectors.mapping(result -> result.value, Collectors.toList()))))
                .isEqualTo(expected);
    }

    @Test
    void optionOutOfRange_isRefusedByName() {
        assertThatThrownBy(() -> OPTIONS.withConcurrency(0)).hasMessage("the concurrency must be at least 1, but is 0");
        assertThatThrownBy(() -> OPTIONS.withRate(Double.NaN)).hasMessageContaining("the rate");
        assertThatThrownBy(() -> OPTIONS.withTimeout(Duration.ZERO)).hasMessageContaining("the timeout");
    }

    private void start(Async<String, String> options) {
        start(stream -> score(stream, options));
    }

    private KStream<String, String> score(KStream<String, String> stream, Async<String, String> options) {
        return stream.mapValuesAsync((key, value, call) -> call(value, call), options);
    }

    private CompletableFuture<String> call(String value, AsyncCall<?, ?> call) {
        var future = new CompletableFuture<String>();
        calls.add(new Call(value, call.idempotencyKey(), future));
        return future;
    }

    private void start(UnaryOperator<KStream<String, String>> operators) {
        operators.apply(builder.stream("in")).to("out");
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        driver = new TopologyTestDriver(builder.build(), settings);
        in = driver.createInputTopic("in", new StringSerializer(), new StringSerializer());
        out = driver.createOutputTopic("out", new StringDeserializer(), new StringDeserializer());
    }

    private void withDeadLetters() {
        settings.put("processing.exception.handler", LogAndContinueProcessingExceptionHandler.class);
        settings.put("errors.dead.letter.queue.topic.name", "dead");
    }

    private TestOutputTopic<String, String> deadLetters() {
        return driver.createOutputTopic("dead", new StringDeserializer(), new StringDeserializer());
    }

    private List<String> called() {
        return calls.stream().map(Call::value).toList();
    }

    private List<Call> open() {
        return calls.stream().filter(call -> !call.future.isDone()).toList();
    }

    private CompletableFuture<String> last(String value) {
        return calls.get(called().lastIndexOf(value)).future;
    }

    private void complete(String... values) {
        for (String value : values) {
            last(value).complete(value.toUpperCase(Locale.ROOT));
        }
    }

    private int pendingCalls() {
        return driver.metrics().entrySet().stream()
                .filter(metric -> metric.getKey().name().equals("pending-calls"))
                .mapToInt(metric -> ((Number) metric.getValue().metricValue()).intValue())
                .sum();
    }
}
