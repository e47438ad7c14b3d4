package io.streamwright.recipe.calls;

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
import io.streamwright.testing.TopologyTestDriver;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

/** The examples of {@code docs/develop/calls.md} do what it says. */
final class CallRecipesTest {
    private final StreamsBuilder builder = new StreamsBuilder();
    private final KStream<String, String> orders = builder.stream("orders");

    interface Client {
        CompletableFuture<String> score(String order);
    }

    @Test
    void call_isCompletedByTheTest() {
        var response = new CompletableFuture<String>();
        Client client = order -> response;
        // recipe: begin
        orders.mapValuesAsync(
                        (key, order) -> client.score(order),
                        Async.with(Serdes.String(), Serdes.String())
                                .withName("score")
                                .withConcurrency(500))
                .to("scores");
        // recipe: end
        try (TopologyTestDriver driver = driver()) {
            write(driver, "orders", "a", "tea", Duration.ZERO);

            response.complete("0.9");

            assertThat(read(driver, "scores")).containsExactly("0.9");
        }
    }

    // recipe: begin
    /** Reports each device that sends nothing for five minutes. */
    static final class Silence extends ContextualProcessor<String, String, String, String> {
        static final TimerStore<String, String> TIMERS = new TimerStore<>("silence", Serdes.String(), Serdes.String());

        private Timers<String, String> timers;

        @Override
        public void init(ProcessorContext<String, String> context) {
            super.init(context);
            timers = context.timers(TIMERS, this::report);
        }

        @Override
        public void process(Record<String, String> reading) {
            timers.setInEventTime(reading.key(), "silent", reading.timestamp() + 300_000, reading.value());
        }

        private void report(Timer<String, String> timer) {
            context().forward(new Record<>(timer.key(), "silent since " + timer.payload(), timer.dueMs()));
        }
    }
    // recipe: end

    @Test
    void timer_firesOnlyForTheSilentDevice() {
        KStream<String, String> readings = builder.stream("readings");
        // recipe: begin
        builder.addStateStore(Silence.TIMERS.builder());
        readings.process(Silence::new, Silence.TIMERS.name()).to("alarms");
        // recipe: end
        try (TopologyTestDriver driver = driver()) {
            write(driver, "readings", "a", "20 degrees", Duration.ZERO);
            for (int minute = 0; minute < 7; minute += 3) {
                write(driver, "readings", "b", "21 degrees", Duration.ofMinutes(minute));
            }

            assertThat(read(driver, "alarms")).containsExactly("silent since 20 degrees");
        }
    }

    @Test
    void delayAndUnanswered_emitWhenTheirTimeHasPassed() {
        KStream<String, String> payments = builder.stream("payments");
        // recipe: begin
        orders.delay(Delayed.inWallClockTime(Duration.ofMinutes(5))).to("confirmed");
        orders.unanswered(payments, Duration.ofMinutes(30), StreamJoined.as("paid"))
                .to("reminders");
        // recipe: end
        try (TopologyTestDriver driver = driver()) {
            write(driver, "orders", "a", "tea", Duration.ZERO);
            write(driver, "orders", "b", "milk", Duration.ZERO);
            write(driver, "payments", "a", "paid", Duration.ofMinutes(1));
            driver.advanceWallClockTime(Duration.ofMinutes(5));
            write(driver, "payments", "b", "paid", Duration.ofMinutes(31));

            assertThat(read(driver, "confirmed")).containsExactly("tea", "milk");
            assertThat(read(driver, "reminders")).containsExactly("milk");
        }
    }

    private TopologyTestDriver driver() {
        Properties settings = new Properties();
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        return new TopologyTestDriver(builder.build(), settings);
    }

    private static void write(TopologyTestDriver driver, String topic, String key, String value, Duration time) {
        driver.createInputTopic(topic, new StringSerializer(), new StringSerializer())
                .pipeInput(key, value, time.toMillis());
    }

    private static List<String> read(TopologyTestDriver driver, String topic) {
        return driver.createOutputTopic(topic, new StringDeserializer(), new StringDeserializer())
                .readValuesToList();
    }
}
