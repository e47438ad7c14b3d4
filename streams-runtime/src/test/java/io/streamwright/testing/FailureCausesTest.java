package io.streamwright.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.streamwright.StreamsBuilder;
import io.streamwright.errors.CategoryTransactionErrorHandler;
import io.streamwright.errors.TransactionErrorHandler;
import io.streamwright.kstream.Consumed;
import io.streamwright.loop.Causes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.ConcurrentTransactionsException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The error of the log reaches the handler and the final failure, whatever follows from it. */
@Tag("slow")
final class FailureCausesTest {
    static Stream<Arguments> errors() {
        return Stream.of(LogCall.BEGIN, LogCall.APPEND, LogCall.ADD_OFFSETS, LogCall.COMMIT)
                .flatMap(call -> Stream.of(false, true)
                        .flatMap(tookEffect -> Stream.of(
                                        new ConcurrentTransactionsException("injected"),
                                        new TransactionAbortableException("injected"),
                                        new ProducerFencedException("injected"))
                                .map(error -> arguments(call, tookEffect, error))));
    }

    @ParameterizedTest
    @MethodSource("errors")
    void callAlwaysFails_everyReportedErrorHasItAsACause(LogCall call, boolean tookEffect, RuntimeException error) {
        List<Throwable> reported = new ArrayList<>();
        var builder = new StreamsBuilder();
        builder.stream("in", Consumed.with(Serdes.String(), Serdes.String())).to("out");
        TransactionErrorHandler handler = context -> {
            reported.add(context.cause());
            return CategoryTransactionErrorHandler.builder().build().handle(context);
        };
        var settings = new Properties();
        settings.putAll(Map.of("application.id", "shop", "transaction.error.handler", handler));
        try (var driver = new TopologyTestDriver(builder.build(), settings)) {
            FaultBuilder fault = driver.faults().at(call).always();
            (tookEffect ? fault.afterItTookEffect() : fault).fail(() -> error);
            var in = driver.createInputTopic("in", new StringSerializer(), new StringSerializer());

            Optional.ofNullable(catchThrowable(() -> in.pipeInput("ann", "book")))
                    .ifPresent(reported::add);
        }

        assertThat(reported)
                .isNotEmpty()
                .filteredOn(seen -> Causes.of(seen).noneMatch(error::equals))
                .extracting(Throwable::toString)
                .isEmpty();
    }
}
