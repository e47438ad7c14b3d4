package io.streamwright.recipe.errors;

import static io.streamwright.errors.ErrorCategory.ABORTABLE;
import static io.streamwright.errors.ErrorCategory.APPLICATION_RECOVERABLE;
import static io.streamwright.errors.ErrorCategory.INVALID_CONFIGURATION;
import static io.streamwright.errors.ErrorCategory.PRODUCER_REFRESH_RETRIABLE;
import static io.streamwright.errors.ErrorCategory.PRODUCER_RETRIABLE;
import static io.streamwright.errors.TransactionErrorResponse.abortAndRewind;
import static io.streamwright.errors.TransactionErrorResponse.retry;
import static io.streamwright.errors.TransactionErrorResponse.shutdownApplication;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.streamwright.StreamsBuilder;
import io.streamwright.errors.CategoryTransactionErrorHandler;
import io.streamwright.errors.CategoryTransactionErrorHandler.Rule;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.StreamsException;
import io.streamwright.errors.TransactionErrorHandler;
import io.streamwright.kstream.Consumed;
import io.streamwright.testing.Fault;
import io.streamwright.testing.LogCall;
import io.streamwright.testing.TopologyTestDriver;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The handler of {@code docs/errors/errors.md}, and the test that the page shows. */
final class FiveCategoriesTest {
    @ParameterizedTest
    @EnumSource
    void secondCommitFails_eachRecordCountsOnceOrTheApplicationStops(ErrorCategory category) {
        // recipe: begin
        var settings = new Properties();
        TransactionErrorHandler handler = CategoryTransactionErrorHandler.builder()
                .on(PRODUCER_RETRIABLE, Rule.answer(retry()).backoff(ofMillis(50), ofSeconds(2)))
                .on(PRODUCER_REFRESH_RETRIABLE, Rule.answer(retry()).backoff(ofMillis(200), ofSeconds(5)))
                .on(ABORTABLE, Rule.answer(abortAndRewind()).atMost(20))
                .on(APPLICATION_RECOVERABLE, Rule.answer(abortAndRewind()).atMost(20))
                .on(INVALID_CONFIGURATION, Rule.answer(shutdownApplication()))
                .build();
        settings.put("transaction.error.handler", handler);
        // recipe: end

        // recipe: begin
        var builder = new StreamsBuilder();
        builder.stream("clicks", Consumed.with(Serdes.String(), Serdes.String()))
                .groupByKey()
                .count()
                .toStream()
                .to("counts");
        try (var driver = new TopologyTestDriver(builder.build(), settings)) {
            var clicks = driver.createInputTopic("clicks", new StringSerializer(), new StringSerializer());
            var counts = driver.createOutputTopic("counts", new StringDeserializer(), new LongDeserializer());
            clicks.pipeInput("ann", "home");
            Fault fault = driver.faults().at(LogCall.COMMIT).times(12).fail(() -> category.exception("test", null));

            if (category == INVALID_CONFIGURATION) {
                assertThrows(StreamsException.class, () -> clicks.pipeInput("ann", "cart"));
                assertEquals(List.of(1L), counts.readValuesToList());
            } else {
                clicks.pipeInput("ann", "cart");
                assertEquals(12, fault.fired());
                assertEquals(List.of(1L, 2L), counts.readValuesToList());
            }
        }
        // recipe: end
    }
}
