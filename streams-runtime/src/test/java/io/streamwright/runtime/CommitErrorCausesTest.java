package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.errors.TransactionErrorHandler;
import io.streamwright.errors.TransactionErrorResponse;
import io.streamwright.testing.FaultyLog;
import io.streamwright.testing.LogCall;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.ConcurrentTransactionsException;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** An application whose commits keep failing stops with the error of the log, and not only with the timeout that follows. */
final class CommitErrorCausesTest {
    static Stream<RuntimeException> errors() {
        // A task retries the first, and a committer the second.
        return Stream.of(new ConcurrentTransactionsException("injected"), new RebalanceInProgressException("injected"));
    }

    @ParameterizedTest
    @MethodSource("errors")
    void commitFailsBeyondTheRequestTimeout_failureHasItsError(RuntimeException error, @TempDir Path directory) {
        var log = new FaultyLog();
        log.at(LogCall.COMMIT).ofWriter("app-0_0").always().fail(() -> error);
        TransactionErrorHandler handler = context -> error.equals(context.cause())
                ? TransactionErrorResponse.retry()
                : TransactionErrorResponse.shutdownClient();
        var builder = new StreamsBuilder();
        builder.stream("in").to("out");
        try (var harness = new AppHarness(directory, log)) {
            List.of("in", "out").forEach(topic -> harness.createTopic(topic, 1));
            harness.write("in", "ann", "book");
            Properties settings = harness.settings("request.timeout.ms", "1000");
            settings.put("transaction.error.handler", handler);
            try (StreamsApp app = harness.app(builder.build(), settings)) {
                app.start();

                assertThat(AppHarness.awaitFailure(app)).rootCause().isSameAs(error);
            }
        }
    }
}
