package io.streamwright.task.timer;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Async;
import io.streamwright.kstream.Delayed;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.StreamJoined;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.Timer;
import io.streamwright.processor.api.Timers;
import io.streamwright.state.TimerStore;
import io.streamwright.testing.LongRuns;
import io.streamwright.testing.TestInputTopic;
import io.streamwright.testing.TestOutputTopic;
import io.streamwright.testing.TestRecord;
import io.streamwright.testing.TopologyTestDriver;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each input value is a command for the timers of its key: {@code event NAME DUE}, {@code wall NAME DUE} or {@code cancel NAME}. */
class KeyedTimersTest {
    private static final TimerStore<String, String> STORE =
            new TimerStore<>("timers", Serdes.String(), Serdes.String());

    private final StreamsBuilder builder = new StreamsBuilder();
    private final Properties settings = new Properties();

    private TopologyTestDriver driver;
    private TestInputTopic<String, String> in;
    private TestOutputTopic<String, String> out;

    @AfterEach
    void close() {
        driver.close();
    }

    @Test
    void eventTimeTimer_firesWhenStreamTimeReachesIt_beforeALaterRecord() {
        start(this::commands);
        in.pipeInput("a", "event x 10", 0);
        in.pipeInput("b", "event x 20", 9);
        assertThat(out.isEmpty()).isTrue();

        in.pipeInput("c", "cancel none", 10);
        assertThat(out.readValuesToList()).containsExactly("a x 10 event x 10");
        in.pipeInput("b", "cancel x", 21);

        assertThat(out.readValuesToList()).containsExactly("b x 20 event x 20");
    }

    @Test
    void timersOfOneKeyInOneMillisecond_bothFire_unlessTheyHaveOneName() {
        start(this::commands);
        List.of("event x 5", "event y 10", "event x 10", "event z 10", "cancel z")
                .forEach(command -> in.pipeInput("a", command, 0));

        in.pipeInput("b", "cancel none", 10);

        assertThat(out.readValuesToList()).containsExactly("a x 10 event x 10", "a y 10 event y 10");
    }

    @Test
    void wallClockTimer_firesOnce_throughAnAbortAndARestart() {
        start(this::commands);
        in.pipeInput(null, "wall x 1000", 0);
        driver.crash();
        driver.restart();
        driver.advanceWallClockTime(Duration.ofMillis(999));
        assertThat(out.isEmpty()).isTrue();

        driver.commitByHand();
        driver.advanceWallClockTime(Duration.ofMillis(1));
        driver.abort();
        driver.commit();
        driver.crash();
        driver.restart();
        driver.commit();

        assertThat(out.readValuesToList()).containsExactly("null x 1000 wall x 1000");
    }

    @Test
    void wallClockTimerIsOverdueAtAStart_waitsForTheInputThatCancelsIt() {
        start(this::commands);
        in.pipeInput("a", "wall x 1000", 0);
        in.pipeInput("b", "wall x 1000", 0);
        driver.crash();
        in.pipeInput("a", "cancel x", 1);
        driver.advanceWallClockTime(Duration.ofHours(1));

        driver.restart();

        assertThat(out.readValuesToList()).containsExactly("b x 1000 wall x 1000");
    }

    @Test
    void answerIsInAPendingCall_eventTimeTimerWaitsForIt() {
        var slow = new CompletableFuture<String>();
        start(stream -> commands(stream.mapValuesAsync(
                (key, value) -> value.equals("slow") ? slow : CompletableFuture.completedFuture(value),
                Async.as("call"))));
        in.pipeInput("a", "event x 10", 0);
        in.pipeInput("b", "event x 10", 0);
        in.pipeInput("a", "slow", 5);
        in.pipeInput("c", "cancel none", 100);
        assertThat(out.isEmpty()).isTrue();

        slow.complete("cancel x");

        assertThat(out.readValuesToList()).containsExactly("b x 10 event x 10");
    }

    static LongStream seeds() {
        return LongRuns.seeds(1, 20);
    }

    @ParameterizedTest(name = "seed={0}")
    @MethodSource("seeds")
    @Tag("slow")
    void moreTimersThanTheHeapHolds_fireAsInAModel_throughAbortsAndRestarts(long seed) {
        var random = new Random(seed);
        start(this::commands);
        driver.commitByHand();
        Map<String, Long> set = new HashMap<>();
        List<String> expected = new ArrayList<>();
        for (long nowMs = 0; nowMs < 9_000; nowMs++) {
            String key = "k" + random.nextInt(20_000);
            long dueMs = nowMs + 1 + random.nextInt(nowMs < 5_000 ? 8_000 : 300);
            if (set.getOrDefault(key, Long.MAX_VALUE) < nowMs) {
                expected.add(fired(key, set.remove(key)));
            }
            boolean cancels = random.nextInt(5) == 0;
            set.compute(key, (any, before) -> cancels ? null : dueMs);
            in.pipeInput(key, cancels ? "cancel x" : "event x " + dueMs, nowMs);
            switch (random.nextInt(1_500)) {
                case 0, 1, 2, 3, 4, 5 -> driver.commit();
                case 6 -> driver.abort();
                case 7 -> {
                    driver.crash();
                    driver.restart();
                }
                default -> {}
            }
        }
        in.pipeInput("end", "cancel none", 20_000);
        driver.commit();
        set.forEach((key, dueMs) -> expected.add(fired(key, dueMs)));

        List<TestRecord<String, String>> results = out.readRecordsToList();
        assertThat(results.stream().map(TestRecord::value).sorted().toList())
                .isEqualTo(expected.stream().sorted().toList());
        assertThat(results.stream().map(TestRecord::timestamp).toList()).isSorted();
    }

    private static String fired(String key, long dueMs) {
        return key + " x " + dueMs + " event x " + dueMs;
    }

    @Test
    void delayInEventTime_keepsTheOrderOfAKey_andShiftsTheTimestamp() {
        start(stream -> stream.delay(Delayed.inEventTime(Duration.ofMillis(10))));
        Headers headers = new RecordHeaders().add("trace", new byte[] {7});
        in.pipeInput(new TestRecord<>("a", "first", headers, 1L));
        driver.crash();
        driver.restart();
        in.pipeInput("a", null, 1);
        in.pipeInput("b", "other", 10);
        assertThat(out.isEmpty()).isTrue();

        in.pipeInput("b", "other", 11);

        assertThat(out.readRecordsToList())
                .containsExactly(new TestRecord<>("a", "first", headers, 11L), new TestRecord<>("a", null, null, 11L));
    }

    @Test
    void delayInWallClockTime_needsNoFurtherRecord() {
        start(stream -> stream.delay(Delayed.inWallClockTime(Duration.ofMinutes(5))));
        in.pipeInput("a", "retry", 1);
        driver.advanceWallClockTime(Duration.ofMinutes(4));
        assertThat(out.isEmpty()).isTrue();

        driver.advanceWallClockTime(Duration.ofMinutes(1));

        assertThat(out.readValuesToList()).containsExactly("retry");
        assertThat(driver.metrics().keySet()).extracting(MetricName::name).doesNotContain("pending-calls");
    }

    @Test
    void unanswered_emitsTheRecordsWhoseAnswerIsMissingEarlyOrLate() {
        start(stream -> stream.unanswered(builder.stream("answers"), Duration.ofMillis(10), StreamJoined.as("paid")));
        TestInputTopic<String, String> answers =
                driver.createInputTopic("answers", new StringSerializer(), new StringSerializer());
        answers.pipeInput("early", "paid", 4);
        List.of("early", "on time", "late", "never").forEach(key -> in.pipeInput(key, key, 5));
        answers.pipeInput("on time", null, 15);
        assertThat(out.isEmpty()).isTrue();

        answers.pipeInput("late", "paid", 16);
        driver.advanceWallClockTime(Duration.ofSeconds(2));
        answers.pipeInput("other", "paid", 100);

        assertThat(out.readValuesToList()).containsExactlyInAnyOrder("early", "late", "never");
    }

    private KStream<String, String> commands(KStream<String, String> stream) {
        builder.addStateStore(STORE.builder());
        return stream.process(Commands::new, STORE.name());
    }

    private void start(UnaryOperator<KStream<String, String>> operators) {
        operators.apply(builder.stream("in")).to("out");
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        driver = new TopologyTestDriver(builder.build(), settings, Instant.EPOCH);
        in = driver.createInputTopic("in", new StringSerializer(), new StringSerializer());
        out = driver.createOutputTopic("out", new StringDeserializer(), new StringDeserializer());
    }

    private static final class Commands extends ContextualProcessor<String, String, String, String> {
        private Timers<String, String> timers;

        @Override
        public void init(ProcessorContext<String, String> context) {
            super.init(context);
            timers = context.timers(STORE, this::fire);
        }

        @Override
        public void process(Record<String, String> record) {
            String[] words = record.value().split(" ", -1);
            switch (words[0]) {
                case "event" -> timers.setInEventTime(record.key(), words[1], Long.parseLong(words[2]), record.value());
                case "wall" ->
                    timers.setInWallClockTime(record.key(), words[1], Long.parseLong(words[2]), record.value());
                default -> timers.cancel(record.key(), words[1]);
            }
        }

        private void fire(Timer<String, String> timer) {
            String text = timer.key() + " " + timer.name() + " " + timer.dueMs() + " " + timer.payload();
            context().forward(new Record<>(timer.key(), text, timer.dueMs()));
        }
    }
}
