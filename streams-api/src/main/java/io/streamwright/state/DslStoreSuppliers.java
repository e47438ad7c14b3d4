package io.streamwright.state;

import java.util.Map;
import org.apache.kafka.common.Configurable;

/**
 * Chooses the store implementations that DSL operators use (KIP-954).
 *
 * <p>Called on the thread that builds the topology.
 */
public interface DslStoreSuppliers extends Configurable {

    /** Receives the application's configuration. Does nothing by default. */
    @Override
    default void configure(Map<String, ?> configs) {}

    /** Returns a key-value store supplier, which must use the name in {@code params}. */
    KeyValueBytesStoreSupplier keyValueStore(DslKeyValueParams params);

    /** Returns a window store supplier, which must use the name in {@code params}. */
    WindowBytesStoreSupplier windowStore(DslWindowParams params);

    /** Returns a session store supplier, which must use the name in {@code params}. */
    SessionBytesStoreSupplier sessionStore(DslSessionParams params);
}
