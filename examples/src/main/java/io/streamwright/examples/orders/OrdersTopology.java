package io.streamwright.examples.orders;

import static java.util.Objects.requireNonNull;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.errors.ProducerRetriableTransactionException;
import io.streamwright.kstream.Async;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Named;
import io.streamwright.kstream.Produced;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.Timers;
import io.streamwright.state.TimerStore;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import org.apache.kafka.common.serialization.Serdes;
import org.jspecify.annotations.Nullable;

/** Has each order scored by an HTTP service, and sends a reminder for each that is not paid in time. */
final class OrdersTopology {
    static final String EVENTS = "order-events";
    static final String SCORES = "order-scores";
    static final String REMINDERS = "order-reminders";
    static final String PLACED = "placed";
    static final String PAID = "paid";

    private static final Duration TIME_TO_PAY = Duration.ofSeconds(1);
    private static final TimerStore<String, String> DEADLINES =
            new TimerStore<>("deadlines", Serdes.String(), Serdes.String());

    private OrdersTopology() {}

    static Topology topology(URI service, int concurrency) {
        HttpClient client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .proxy(HttpClient.Builder.NO_PROXY)
                .build();
        var builder = new StreamsBuilder();
        KStream<String, String> events = builder.stream(EVENTS, Consumed.with(Serdes.String(), Serdes.String()));
        Produced<String, String> text = Produced.with(Serdes.String(), Serdes.String());

        events.filter((_, event) -> PLACED.equals(event))
                .mapValuesAsync(
                        (order, _, call) -> client.sendAsync(
                                        HttpRequest.newBuilder(service)
                                                .header("Idempotency-Key", call.idempotencyKey())
                                                .POST(HttpRequest.BodyPublishers.ofString(order))
                                                .build(),
                                        HttpResponse.BodyHandlers.ofString())
                                .thenApply(OrdersTopology::score),
                        Async.<String, String>as("score").withConcurrency(concurrency))
                .to(SCORES, text);

        builder.addStateStore(DEADLINES.builder());
        events.process(Reminders::new, Named.as("remind"), DEADLINES.name()).to(REMINDERS, text);
        return builder.build();
    }

    private static String score(HttpResponse<String> response) {
        return switch (response.statusCode()) {
            case HttpURLConnection.HTTP_OK -> response.body();
            case HttpURLConnection.HTTP_UNAVAILABLE ->
                throw new ProducerRetriableTransactionException("the scoring service is busy", null);
            default -> throw new IllegalStateException("the scoring service responded with " + response.statusCode());
        };
    }

    private static final class Reminders extends ContextualProcessor<String, String, String, String> {
        private @Nullable Timers<String, String> timers;

        @Override
        public void init(ProcessorContext<String, String> context) {
            super.init(context);
            timers = context.timers(
                    DEADLINES, due -> context.forward(new Record<>(due.key(), due.payload(), due.dueMs())));
        }

        @Override
        public void process(Record<String, String> event) {
            if (PAID.equals(event.value())) {
                requireNonNull(timers).cancel(event.key(), "payment");
            } else {
                long dueMs = context().currentSystemTimeMs() + TIME_TO_PAY.toMillis();
                requireNonNull(timers).setInWallClockTime(event.key(), "payment", dueMs, "please pay");
            }
        }
    }
}
