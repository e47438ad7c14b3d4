package io.streamwright.runtime.deployment;

import io.streamwright.state.BufferStoreSpec;
import io.streamwright.state.KeyValueStoreSpec;
import io.streamwright.state.RecordBufferSpec;
import io.streamwright.state.SessionStoreSpec;
import io.streamwright.state.StoreSpec;
import io.streamwright.state.VersionedStoreSpec;
import io.streamwright.state.WindowStoreSpec;
import java.util.Optional;

/**
 * Describes a store's kind and windows. The texts are stored and compared at later starts, so their wording must
 * not change.
 */
record StoreShapes(Optional<String> windows) implements StoreSpec.Cases<String> {
    static final String KEY_VALUE_STORE = "key-value store";
    static final String SUPPRESSION_BUFFER = "suppression buffer";
    static final String WITH_DUPLICATES = "window store with duplicates";
    static final String JOIN_BUFFER = "join buffer";
    static final String VERSIONED_STORE = "versioned store";

    @Override
    public <K, V> String keyValue(KeyValueStoreSpec<K, V> spec) {
        return KEY_VALUE_STORE;
    }

    @Override
    public <K, V> String window(WindowStoreSpec<K, V> spec) {
        // A stream join stores single records, which remain valid for another join window.
        return spec.supplier().retainDuplicates()
                ? WITH_DUPLICATES
                : "window store (" + windows.orElse("size " + spec.supplier().windowSize() + " ms") + ")";
    }

    @Override
    public <K, V> String session(SessionStoreSpec<K, V> spec) {
        return "session store" + windows.map(gap -> " (" + gap + ")").orElse("");
    }

    @Override
    public <K, V> String buffer(BufferStoreSpec<K, V> spec) {
        return SUPPRESSION_BUFFER;
    }

    @Override
    public <K, V> String versioned(VersionedStoreSpec<K, V> spec) {
        return VERSIONED_STORE;
    }

    @Override
    public <K, V> String recordBuffer(RecordBufferSpec<K, V> spec) {
        return JOIN_BUFFER;
    }
}
