package io.streamwright.log.embedded;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.streamwright.log.client.EngineLog;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Counts the clients of each log in this process, and closes a log with its last client.
 *
 * <p>Thread-safe. A log closes under the lock of {@code this}, so that it cannot be reopened before it is closed.
 *
 * @param <T> the kind of log
 */
final class OpenLogs<T> {
    private final Map<String, T> logs = new HashMap<>();
    private final Multiset<String> clients = HashMultiset.create();
    private final Consumer<T> closer;

    OpenLogs(Consumer<T> closer) {
        this.closer = closer;
    }

    /**
     * Returns a new client of a log.
     *
     * @param create creates the log if it has no client yet
     * @param connect creates the client, which must run the given action when it is closed; may block
     */
    EngineLog client(String name, Supplier<T> create, BiFunction<T, Runnable, EngineLog> connect) {
        T log = acquire(name, create);
        try {
            return connect.apply(log, () -> release(name, log));
        } catch (RuntimeException | Error failure) {
            release(name, log);
            throw failure;
        }
    }

    private synchronized T acquire(String name, Supplier<T> create) {
        T log = logs.computeIfAbsent(name, _ -> create.get());
        clients.add(name);
        return log;
    }

    private synchronized void release(String name, T log) {
        clients.remove(name);
        if (!clients.contains(name)) {
            logs.remove(name);
            closer.accept(log);
        }
    }
}
