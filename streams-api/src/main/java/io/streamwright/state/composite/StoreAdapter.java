package io.streamwright.state.composite;

import io.streamwright.processor.StateStore;
import io.streamwright.processor.StateStoreContext;

/** A store that shows another one under a different interface, and shares its name and life cycle. */
public abstract class StoreAdapter<S extends StateStore> implements StateStore {
    protected final S store;

    protected StoreAdapter(S store) {
        this.store = store;
    }

    @Override
    public String name() {
        return store.name();
    }

    @Override
    public void init(StateStoreContext context, StateStore root) {
        store.init(context, root);
    }

    @Override
    public void close() {
        store.close();
    }

    @Override
    public boolean persistent() {
        return store.persistent();
    }

    @Override
    public boolean isOpen() {
        return store.isOpen();
    }
}
