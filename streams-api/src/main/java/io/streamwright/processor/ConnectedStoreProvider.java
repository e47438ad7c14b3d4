package io.streamwright.processor;

import io.streamwright.state.StoreBuilder;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Lets a processor supplier declare the stores that its processors use (KIP-401). */
public interface ConnectedStoreProvider {

    /**
     * Returns the stores to add to the topology and to connect to the processor.
     *
     * @return null or empty if there are none
     */
    default @Nullable Set<StoreBuilder<?>> stores() {
        return null;
    }
}
