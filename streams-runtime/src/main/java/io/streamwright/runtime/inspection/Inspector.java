package io.streamwright.runtime.inspection;

import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.EngineLog;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.ApplicationRole;
import io.streamwright.runtime.InstanceStatus;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;

/**
 * A server that shows one instance, started if {@code inspect.listen} is set. The artifact {@code
 * io.streamwright:streams-inspector} implements it; applications do not.
 *
 * <p>It starts before the instance connects to the log. It stays open after a failure, so that the failure can be seen,
 * until the application's {@code close} is called. Its threads must therefore be daemons.
 */
public interface Inspector extends AutoCloseable {

    /** Returns the address that the server is bound to. */
    InetSocketAddress address();

    /** Sends a routed query to {@link Instance#serveQuery} of the instance at a {@code host:port}, without blocking. */
    default CompletableFuture<byte[]> sendQuery(String host, byte[] request) {
        throw new UnsupportedOperationException(
                "this inspector routes no queries: use the same version as the runtime");
    }

    /** Stops the server and releases its port. */
    @Override
    void close();

    /** Starts inspectors. Implementations are found with {@link java.util.ServiceLoader}. */
    interface Provider {
        /**
         * Starts a server.
         *
         * @param address the resolved {@code inspect.listen}; port 0 stands for any free port
         * @throws IOException if the address cannot be bound; nothing is left running
         */
        Inspector start(InetSocketAddress address, Instance instance) throws IOException;
    }

    /** Read access to the inspected instance. Thread-safe. */
    interface Instance {
        Topology topology();

        /** Returns the configuration with its secrets. To display settings, use {@link #settings}. */
        StreamsConfig config();

        /** Returns the settings that were given, by name. Any value that may be a secret reads {@code [hidden]}. */
        SortedMap<String, String> settings();

        /** Returns the same as {@code StreamsApp.status()}, without blocking. */
        InstanceStatus status();

        /** Returns the same as {@code StreamsApp.role()}. */
        default ApplicationRole role() {
            return ApplicationRole.UNKNOWN;
        }

        /** Returns the same as {@code StreamsApp.outdatedOutputs()}. */
        default Set<String> outdatedOutputs() {
            return Set.of();
        }

        /** Returns the same as {@code StreamsApp.metrics()}. */
        Map<MetricName, ? extends Metric> metrics();

        /** Returns the instance's log client, which the caller must not close; empty unless the instance runs. */
        Optional<EngineLog> log();

        /**
         * Returns the committed entries of a key in the local partitions of a store: its value, or its newest windows or
         * sessions first. With routed queries, a key that is not here is read from its own instance.
         *
         * @param key a number or UUID if the store has such keys; otherwise text that the key deserializer gets as UTF-8
         * @param limit the maximum number of entries
         * @throws IllegalArgumentException if the text is not a key of the store, or the store has no look-up by key
         * @throws io.streamwright.errors.InvalidStateStoreException if the store is unknown or cannot be read now
         */
        List<StoreEntry> lookUp(String store, String key, int limit);

        /** Deserializes the key or value of a record as the application does; empty if its serde is not known. Throws what that throws. */
        default Optional<Object> decode(String topic, LogRecord record, boolean isKey) {
            return Optional.empty();
        }

        /** Returns the {@code host:port} of the other instances that serve routed queries. */
        default List<String> peers() {
            return List.of();
        }

        /** Returns the number of the application's active tasks on all instances; 0 unless this instance runs. */
        default int applicationTasks() {
            return 0;
        }

        /** Responds to a routed query from a holder of {@code query.secret}. The thread must not be interrupted. */
        default byte[] serveQuery(byte[] request) {
            throw new UnsupportedOperationException("this instance serves no routed queries");
        }
    }

    /**
     * An entry of a store. Times are in epoch milliseconds.
     *
     * @param task the task that has the entry; {@code -1_-1} for a global store
     * @param value as deserialized by the store's serde
     * @param timestampMs empty if the store keeps no timestamps
     * @param windowStartMs present in window and session stores
     * @param windowEndMs present in window and session stores
     */
    record StoreEntry(
            TaskId task,
            Object value,
            OptionalLong timestampMs,
            OptionalLong windowStartMs,
            OptionalLong windowEndMs) {}
}
