package io.streamwright.store.committed;

import java.util.List;
import java.util.OptionalLong;

/** Tracks the changelog position of a custom store that keeps its entries itself. Owner: the task's worker. */
public final class PositionStorage implements CommittedStorage {

    private final InMemoryStorage empty = new InMemoryStorage();
    private long position;

    @Override
    public CommittedStore store(String name) {
        return empty.store(name);
    }

    @Override
    public OptionalLong position(String name) {
        return OptionalLong.of(position);
    }

    @Override
    public void write(List<StoreUpdate> updates) {
        updates.forEach(update -> position = update.position());
    }

    @Override
    public void reset(String name) {
        position = 0;
    }

    @Override
    public void close() {
        empty.close();
    }
}
