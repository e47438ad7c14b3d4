package io.streamwright.store.committed;

import io.streamwright.errors.TaskCorruptedException;
import io.streamwright.state.StoreSupplier;
import io.streamwright.state.spec.StoreLocation;
import io.streamwright.state.spec.StoreSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one store's committed entries in a user-supplied bytes store.
 *
 * <p>Such a store cannot write entries and position atomically. The position is therefore kept on the heap, and a store
 * with a changelog is cleared on opening and fully restored.
 *
 * <p>The worker writes, and queries read from any thread. The supplied store need not be thread-safe, so every call to
 * it holds this object's monitor.
 */
public final class SuppliedStorage implements CommittedStorage, CommittedStore {
    private static final Logger LOG = LoggerFactory.getLogger(SuppliedStorage.class);

    private final SuppliedEntries.Opener opener;
    private final Optional<TopicPartition> changelog;
    private SuppliedEntries entries;
    private OptionalLong position;

    /**
     * Opens the user-supplied store. If it has a changelog, its existing entries are discarded, so that it is fully
     * restored.
     */
    public SuppliedStorage(SuppliedEntries.Opener opener, Optional<TopicPartition> changelog) {
        this.opener = opener;
        this.changelog = changelog;
        this.entries = open(opener, changelog.isPresent());
        this.position = changelog.isPresent() ? OptionalLong.of(0) : OptionalLong.empty();
    }

    private static SuppliedEntries open(SuppliedEntries.Opener opener, boolean empty) {
        try {
            return opener.open(empty);
        } catch (TaskCorruptedException e) {
            LOG.warn("a user-supplied store is corrupted, and is opened again without its entries", e);
            return opener.open(true);
        }
    }

    /** Returns whether the content of a store outlives the process. */
    public static boolean isPersistent(StoreSpec<?> spec, StoreSupplier<?> supplier) {
        return spec.location()
                .map(location -> location == StoreLocation.PERSISTENT)
                .orElseGet(() -> supplier.get().persistent());
    }

    @Override
    public CommittedStore store(String name) {
        return this;
    }

    @Override
    public synchronized OptionalLong position(String name) {
        return position;
    }

    @Override
    public synchronized void write(List<StoreUpdate> updates) {
        for (StoreUpdate update : updates) {
            // After a commit without a response the position stays, and the restore delivers the changes again.
            boolean isRepeatedLater = changelog.isPresent() && update.position() == position.orElse(0);
            if (entries.isIdempotent() || !isRepeatedLater) {
                entries.write(update);
            }
            position = OptionalLong.of(update.position());
            entries.store()
                    .commit(changelog
                            .map(partition -> Map.of(partition, update.position()))
                            .orElse(Map.of()));
        }
    }

    @Override
    public synchronized void reset(String name) {
        entries.store().close();
        entries = open(opener, true);
        position = OptionalLong.of(0);
    }

    @Override
    public synchronized byte @Nullable [] get(Bytes key) {
        return entries.get(key);
    }

    @Override
    public synchronized BytesIterator iterate(KeyRange range, boolean forward) {
        return new Guarded(entries.iterate(range, forward));
    }

    @Override
    public synchronized long approximateEntries() {
        return entries.approximateEntries();
    }

    @Override
    public boolean hasSnapshotIterators() {
        return false;
    }

    @Override
    public CommittedSnapshot snapshot() {
        return new Latest();
    }

    @Override
    public synchronized void close() {
        entries.store().close();
    }

    /**
     * A substitute for a snapshot, which a user-supplied store cannot provide: each call reads the latest committed
     * entries.
     */
    private final class Latest implements CommittedSnapshot {

        @Override
        public byte @Nullable [] get(Bytes key) {
            return SuppliedStorage.this.get(key);
        }

        @Override
        public BytesIterator iterate(KeyRange range, boolean forward) {
            synchronized (SuppliedStorage.this) {
                try (BytesIterator inside = entries.iterate(range, forward)) {
                    return CopiedEntries.of(inside);
                }
            }
        }

        @Override
        public long approximateEntries() {
            return SuppliedStorage.this.approximateEntries();
        }

        @Override
        public void close() {}
    }

    /**
     * An iterator that holds the storage's lock whenever it may call the user-supplied store, which need not be
     * thread-safe.
     */
    private final class Guarded implements BytesIterator {
        private final BytesIterator rest;

        Guarded(BytesIterator rest) {
            this.rest = rest;
        }

        @Override
        public boolean isValid() {
            return rest.isValid();
        }

        @Override
        public Bytes key() {
            return rest.key();
        }

        @Override
        public byte[] value() {
            synchronized (SuppliedStorage.this) {
                return rest.value();
            }
        }

        @Override
        public void advance() {
            synchronized (SuppliedStorage.this) {
                rest.advance();
            }
        }

        @Override
        public void close() {
            synchronized (SuppliedStorage.this) {
                rest.close();
            }
        }
    }
}
