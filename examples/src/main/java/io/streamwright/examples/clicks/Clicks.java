package io.streamwright.examples.clicks;

import static io.streamwright.errors.ErrorCategory.APPLICATION_RECOVERABLE;
import static io.streamwright.errors.ErrorCategory.INVALID_CONFIGURATION;
import static io.streamwright.errors.TransactionErrorResponse.abortAndRewind;
import static io.streamwright.errors.TransactionErrorResponse.shutdownApplication;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.errors.CategoryTransactionErrorHandler;
import io.streamwright.errors.CategoryTransactionErrorHandler.Rule;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Printed;
import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TopicWriter;
import io.streamwright.runtime.StreamsApp;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Writes three clicks, and counts all clicks until Ctrl-C. The counts go on from one run to the next.
 *
 * <p>It needs only {@code streams-runtime}, so you can copy it into the project of docs/start/getting-started.md. The argument is the
 * address of the log, by default {@code embedded:./data}.
 */
public final class Clicks {
    void main(String[] args) {
        String address = args.length > 0 ? args[0] : "embedded:./data";
        writeClicks(address);

        StreamsBuilder builder = new StreamsBuilder();
        var counts = builder.stream("clicks", Consumed.with(Serdes.String(), Serdes.String()))
                .groupByKey()
                .count()
                .toStream();
        counts.to("counts");
        counts.print(Printed.<String, Long>toSysOut().withLabel("counts"));
        var handler = CategoryTransactionErrorHandler.builder()
                .on(APPLICATION_RECOVERABLE, Rule.answer(abortAndRewind()).atMost(20))
                .on(INVALID_CONFIGURATION, Rule.answer(shutdownApplication()))
                .build();
        var settings =
                Map.of("application.id", "clicks", "transaction.error.handler", handler, "bootstrap.servers", address);
        new StreamsApp(builder.build(), new StreamsConfig(settings)).runUntilShutdown();
    }

    private static void writeClicks(String address) {
        try (LogClient log = Logs.open(address, Map.of())) {
            log.topics().createIfMissing(new TopicSpec("clicks", 1, Map.of()));
            log.topics().createIfMissing(new TopicSpec("counts", 1, Map.of()));
        }
        try (var clicks = TopicWriter.open(address, "clicks", new StringSerializer(), new StringSerializer())) {
            List.of("ann", "bob", "ann").forEach(user -> clicks.write(user, "/home"));
        }
    }
}
