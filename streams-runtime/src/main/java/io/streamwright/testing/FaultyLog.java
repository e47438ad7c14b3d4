package io.streamwright.testing;

import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProvider;
import io.streamwright.log.client.LogProviders;
import java.util.Map;

/**
 * Wraps a log (Kafka or embedded) so that a test can inject exceptions and delays into its calls.
 *
 * <pre>{@code
 * FaultyLog log = new FaultyLog();
 * Fault lost = log.at(LogCall.COMMIT)
 *         .ofWriter("my-app-0_1")
 *         .afterItTookEffect()
 *         .fail(() -> new TimeoutException("no response"));
 * try (StreamsApp app = new StreamsApp(topology, settings, log)) {
 *     app.start();
 *     lost.awaitFired(Duration.ofSeconds(10));
 *     ...
 * }
 * }</pre>
 *
 * <p>An injected failure leaves the writer or reader in the same state as a real one: after a failed append the
 * transaction must be aborted, and a commit whose response was lost can no longer be aborted. Without faults, all calls
 * pass through unchanged.
 *
 * <p>Each task of an application has a transactional id of its own. Its records reach the log when it commits, and only
 * then do faults in {@link LogCall#BEGIN} and {@link LogCall#APPEND} fire. The exception is the rejection of one record,
 * such as a {@code RecordTooLargeException}, which fires when the task produces that record.
 *
 * <p>Faults apply to all clients opened or wrapped by this object, including those opened before the fault was armed.
 * When the last open client closes, each fault that has never fired is logged as a warning; {@link Fault#assertFired} fails
 * the test instead. Thread-safe.
 */
public final class FaultyLog implements LogProvider {
    private final LogProvider log;
    private final Faults faults = new Faults();

    /** Creates a wrapper around the logs that {@link Logs} opens. */
    public FaultyLog() {
        this(LogProviders.installed());
    }

    private FaultyLog(LogProvider log) {
        this.log = log;
    }

    /** Creates a wrapper around another provider, such as a {@code FaultyLog}. */
    public static FaultyLog over(LogProvider log) {
        return new FaultyLog(log);
    }

    /** Returns a builder for a fault in the given kind of call. */
    public FaultBuilder at(LogCall call) {
        return new FaultBuilder(faults, call);
    }

    /** Removes all faults and releases the calls that they hold. */
    public void clear() {
        faults.clear();
    }

    /** Wraps an open client so that faults apply to it. Closing the wrapper closes the client. */
    public EngineLog wrap(LogClient client) {
        var wrapper = new FaultyLogClient(EngineLog.of(client), faults);
        faults.opened(wrapper);
        return wrapper;
    }

    /** For the test driver, which closes its log without the wrapper. */
    void warnOfUnfired() {
        faults.warnOfUnfired();
    }

    @Override
    public EngineLog open(String address, Map<String, ?> config) {
        return wrap(faults.get(Invocation.of(LogCall.OPEN_LOG), () -> log.open(address, config), EngineLog::close));
    }
}
