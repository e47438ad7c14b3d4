package io.streamwright.runtime;

import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.StreamsException;
import io.streamwright.errors.TransactionApi;
import io.streamwright.log.client.BoundedLookup;
import io.streamwright.topology.SinkDefinition;
import io.streamwright.transaction.TransactionFailedException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The step of an {@link InstanceStart} that checks the transactional sinks.
 *
 * <p><b>Rule: only a proven mismatch fails the start.</b> A sink that is unreachable, or does not respond in time, is left to its own
 * tasks, which report that and retry. A mismatch that they find later {@linkplain TransactionFailedException#isLocal stops no other
 * instance} either.
 *
 * @param calls runs the checks, all at once
 */
record SinkChecks(AppServices services, Executor calls) {
    private static final Logger LOG = LoggerFactory.getLogger(RunningApp.class); // the documented logger of a start

    /** All tasks wait for this too. With the rest of the start, no fault should hold them for half of a transaction timeout. */
    private static final long WAIT_MS = 4_000;

    /**
     * Checks all sinks. {@code close()} ends the wait.
     *
     * @throws StreamsException if a sink's configuration is invalid
     */
    void run() {
        Map<String, CompletableFuture<?>> checks = new LinkedHashMap<>();
        services.topology().transactionalSinks().forEach(sink -> checks.put(sink.name(), begin(sink)));
        long untilMs = services.clock().monotonicMs() + WAIT_MS;
        checks.forEach((sink, check) -> {
            var end = CompletableFuture.anyOf(check, services.supervisor().shutdownBegun());
            services.clock().await(end, untilMs - services.clock().monotonicMs());
            if (!check.isDone()) {
                LOG.warn("the instance starts before sink {} has responded", sink);
            } else if (check.state() == Future.State.FAILED) {
                failIfMismatch(sink, check.exceptionNow());
            }
        });
    }

    private CompletableFuture<?> begin(SinkDefinition<?, ?> sink) {
        return BoundedLookup.send(calls, () -> {
            sink.sink().check();
            return true;
        });
    }

    private void failIfMismatch(String sink, Throwable failure) {
        ErrorCategory category =
                services.settings().workers().errors().classifier().classify(failure, TransactionApi.TRANSACTION);
        if (category == ErrorCategory.INVALID_CONFIGURATION) {
            throw new StreamsException("sink " + sink + " cannot be used: " + failure.getMessage(), failure);
        }
        LOG.warn("the instance starts although sink {} cannot be checked: {}", sink, failure.toString());
    }
}
