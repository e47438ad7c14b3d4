package io.streamwright.task.fault;

import static io.streamwright.task.fault.SkippingApp.failIf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Async;
import io.streamwright.kstream.AsyncCall;
import io.streamwright.kstream.KStream;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rewind for a skipped record costs the other records no call and no time. */
@SuppressWarnings("UnnecessaryStringBuilder") // results that user code can change
final class CallsDuringSkipsTest {
    private final StreamsBuilder builder = new StreamsBuilder();
    private final KStream<String, String> orders = failAfterOutput(builder.stream("in"), "audit");
    private final Async<String, String> options = Async.as("call");
    private final List<String> called = new ArrayList<>();
    private final List<CompletableFuture<Object>> replies = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void recordsFailWhileCallsRun_eachCallIsMadeOnce(boolean hasIdempotencyKey, boolean commitsRarely) {
        KStream<String, Object> results = hasIdempotencyKey
                ? orders.mapValuesAsync((key, value, call) -> call(value), options)
                : orders.mapValuesAsync((String key, String value) -> call(value), options);
        results.to("out");
        try (var app = new SkippingApp(builder, "record")) {
            if (commitsRarely) {
                app.driver.commitByHand();
            }
            for (int order = 0; order < 30; order++) {
                app.pipe("k" + order + "=" + order);
                if (order >= 10) {
                    reply(app, order - 10, "ok");
                }
                if (order % 5 == 4) {
                    app.pipe("zoe=bad");
                }
            }
            app.driver.commit();

            assertThat(called).hasSize(30).doesNotHaveDuplicates();
            assertThat(app.read("out")).hasSize(20).doesNotHaveDuplicates();
            assertThat(app.deadLetters()).hasSize(6);
        }
    }

    @Test
    void forwardedResultWasChanged_callsOfItsKeyAreRepeatedOnceAndInOrder() {
        results(orders, options)
                .mapValues(text -> ((StringBuilder) text).append('!').toString())
                .to("out");
        try (var app = new SkippingApp(builder, "record")) {
            app.pipe("ann=1", "ann=2");
            app.driver.commitByHand();
            reply(app, 0, new StringBuilder("one"));
            app.pipe("zoe=bad");
            reply(app, 1, new StringBuilder("stale"));
            reply(app, 2, new StringBuilder("one"));
            app.pipe("zoe=bad");
            reply(app, 3, new StringBuilder("two"));
            app.driver.commit();

            assertThat(called).containsExactly("1", "2", "1", "2");
            assertThat(app.read("out")).containsExactly("ann=one!", "ann=two!");
        }
    }

    @Test
    void manyResultsFailInARow_eachIsSkippedWhole() {
        failAfterOutput(results(orders, options).mapValues(result -> result.toString()), "out");
        try (var app = new SkippingApp(builder, "record")) {
            app.pipe("ann=good");
            IntStream.range(0, 8).forEach(order -> app.pipe("k" + order + "=1"));
            IntStream.rangeClosed(1, 16).forEach(call -> reply(app, call, new StringBuilder("bad")));
            reply(app, 0, "ok");

            assertThat(app.read("out")).containsExactly("ann=ok");
            assertThat(app.deadLetters()).hasSize(8);
        }
    }

    @Test
    void recordHasAnotherValueAfterTheRewind_getsItsOwnCall() {
        var runs = new AtomicInteger();
        results(orders.mapValues(value -> value + runs.incrementAndGet()), options)
                .to("out");
        try (var app = new SkippingApp(builder, "record")) {
            app.driver.commitByHand();
            app.pipe("ann=v", "zoe=bad");
            reply(app, 0, "stale");
            reply(app, 1, "fresh");
            app.driver.commit();

            assertThat(called).containsExactly("v1", "v2");
            assertThat(app.read("out")).containsExactly("ann=fresh");
        }
    }

    @Test
    void skipsDuringBackoffAndTimeout_neitherStartsOver() {
        results(
                orders,
                options.withBackoff(ofSeconds(3), ofSeconds(3))
                        .withTimeout(ofSeconds(3))
                        .withMaxAttempts(2));
        try (var app = new SkippingApp(builder, "record")) {
            app.pipe("ann=1");
            replies.get(0).completeExceptionally(new ConnectException());

            skipEachSecond(app, 2);
            assertThat(called).hasSize(1);
            skipEachSecond(app, 6);

            assertThat(called).hasSize(2);
            assertThat(app.deadLetters()).containsOnlyOnce("ann=1 input kept in");
        }
    }

    @Test
    void skipsAreMoreFrequentThanTheRate_callsStillStart() {
        results(orders, options.withRate(0.25));
        try (var app = new SkippingApp(builder, "record")) {
            app.pipe("ann=1", "bob=2");

            skipEachSecond(app, 5);

            assertThat(called).containsExactly("1", "2");
        }
    }

    @Test
    void skipsWhileABatchFills_itStartsOnTime() {
        orders.mapValuesInBatches(
                        10,
                        ofMillis(2500),
                        batch -> CompletableFuture.completedFuture(
                                batch.stream().map(AsyncCall::value).toList()),
                        options)
                .to("out");
        try (var app = new SkippingApp(builder, "record")) {
            app.pipe("ann=1");

            skipEachSecond(app, 3);

            assertThat(app.read("out")).containsExactly("ann=1");
        }
    }

    private static KStream<String, String> failAfterOutput(KStream<String, String> stream, String topic) {
        SkippingApp.needingRewinds(stream).to(topic);
        return stream.peek((key, value) -> failIf(value.equals("bad")));
    }

    private KStream<String, Object> results(KStream<String, String> stream, Async<String, String> with) {
        return stream.mapValuesAsync((String key, String value) -> call(value), with);
    }

    private CompletableFuture<Object> call(String value) {
        var reply = new CompletableFuture<Object>();
        called.add(value);
        replies.add(reply);
        return reply;
    }

    private void reply(SkippingApp app, int call, Object result) {
        replies.get(call).complete(result);
        app.driver.advanceWallClockTime(Duration.ZERO);
    }

    private static void skipEachSecond(SkippingApp app, int seconds) {
        for (int second = 0; second < seconds; second++) {
            app.pipe("zoe=bad");
            app.driver.advanceWallClockTime(ofSeconds(1));
        }
    }
}
