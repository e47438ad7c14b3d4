package io.streamwright.store.versioned;

import io.streamwright.KeyValue;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.Payload;
import io.streamwright.log.embedded.coordinator.AddOutcome.Listed;
import io.streamwright.state.Stores;
import io.streamwright.state.VersionedKeyValueStore;
import io.streamwright.state.VersionedRecord;
import io.streamwright.state.VersionedRecordIterator;
import io.streamwright.state.spec.BuiltInVersionedStore;
import io.streamwright.state.spec.VersionedStoreSpec;
import io.streamwright.store.ListedKeys;
import io.streamwright.store.StoreSerdes;
import io.streamwright.store.TypedStore;
import io.streamwright.store.VersionRow;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.SuppliedStorage;
import io.streamwright.store.query.VersionHistory;
import io.streamwright.topology.HeldResult;
import io.streamwright.topology.RowChange;
import io.streamwright.topology.StoredRow;
import io.streamwright.topology.TableStore;
import io.streamwright.topology.Unread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The versioned store that processors use (KIP-889).
 *
 * <p>Confined to the task's thread.
 */
public final class VersionedStore<K, V> extends TypedStore<K, V>
        implements VersionedKeyValueStore<K, V>, VersionHistory<K, V>, ListedKeys<K>, TableStore<K, V> {
    private static final Logger LOG = LoggerFactory.getLogger(VersionedStore.class);

    private final VersionedStoreSpec<K, V> spec;
    private final BuiltInVersionedStore supplier;

    /** Creates an unopened store. */
    public VersionedStore(VersionedStoreSpec<K, V> spec) {
        super(spec);
        this.spec = spec;
        this.supplier = settings(spec);
    }

    /**
     * Returns a built-in supplier that carries a versioned store's history retention and segment interval. For a
     * user-supplied store, one is created with the same name and retention.
     */
    public static BuiltInVersionedStore settings(VersionedStoreSpec<?, ?> spec) {
        return spec.builtIn().orElseGet(() -> (BuiltInVersionedStore) Stores.inMemoryVersionedKeyValueStore(
                spec.name(), Duration.ofMillis(spec.supplier().historyRetentionMs())));
    }

    @Override
    protected TypedStore<K, V> unopenedCopy() {
        return new VersionedStore<>(spec);
    }

    @Override
    public long put(K key, @Nullable V value, long timestamp) {
        Binding<K, V> binding = binding();
        Version before = watcher() == null ? null : versions(binding).newest(keyBytes(binding, key));
        StoredRow<K, V> after = write(key, value, timestamp, null);
        report(key, before, after, timestamp);
        return after.validToMs();
    }

    private void report(K key, @Nullable Version newest, StoredRow<K, V> after, long timestamp) {
        Consumer<RowChange<?, ?>> watcher = watcher();
        if (watcher != null && after.validToMs() != PUT_RETURN_CODE_NOT_PUT) {
            var before = rowOf(binding().serdes(), after.id(), newest, PUT_RETURN_CODE_VALID_TO_UNDEFINED);
            watcher.accept(new RowChange<>(key, before, after, timestamp));
        }
    }

    @Override
    public StoredRow<K, V> row(K key) {
        Binding<K, V> binding = binding();
        byte[] keyBytes = keyBytes(binding, key);
        return rowOf(binding.serdes(), keyBytes, newest(binding, keyBytes), PUT_RETURN_CODE_VALID_TO_UNDEFINED);
    }

    private @Nullable Version newest(Binding<K, V> binding, byte[] keyBytes) {
        long start = binding.meter().get().start();
        Version newest = versions(binding).newest(keyBytes);
        binding.meter().get().stop(start);
        return newest;
    }

    @Override
    public StoredRow<K, V> write(K key, @Nullable V value, long timestamp, @Nullable StoredRow<K, V> previous) {
        Binding<K, V> binding = binding();
        byte[] keyBytes = keyBytes(binding, key);
        checkTime(timestamp);
        long start = binding.meter().put().start();
        byte[] valueBytes = value == null ? null : binding.serdes().value(value);
        long validTo = versions(binding).put(keyBytes, valueBytes, timestamp);
        binding.putDone(start);
        if (validTo == PUT_RETURN_CODE_NOT_PUT) {
            reportExpired(binding, timestamp);
        }
        Version version = valueBytes == null ? null : new Version(valueBytes, timestamp, null);
        return rowOf(binding.serdes(), keyBytes, version, validTo);
    }

    @Override
    public boolean isBeforeHistory(long timestamp) {
        return !versions(binding()).takes(timestamp);
    }

    @Override
    public List<Listed<K>> keysFrom(Bytes position, int maxKeys, long maxBytes) {
        Binding<K, V> binding = binding();
        List<Listed<K>> keys = new ArrayList<>();
        KeyRange rest = VersionedLayout.ALL_VERSIONS.from(position);
        long bytes = 0;
        while (keys.size() < maxKeys && bytes < maxBytes) {
            KeyValue<Bytes, byte[]> oldest = binding.bytes().nearest(rest, true);
            if (oldest == null) {
                break;
            }
            byte[] key = VersionedLayout.keyOf(oldest.key);
            Bytes last = VersionedLayout.version(key, Long.MAX_VALUE);
            Version newest = newest(binding, key);
            if (newest != null) {
                bytes += Payload.bytesOf(key, newest.value(), LogRecord.NO_HEADERS);
                keys.add(new Listed<>(
                        last,
                        new Unread<>(
                                () -> new HeldResult(key, key, newest.value(), newest.timestampMs()),
                                () -> binding.serdes().readKey(Bytes.wrap(key)))));
            }
            rest = rest.beyond(last, true);
        }
        return keys;
    }

    @Override
    public Bytes positionOf(K key) {
        return VersionedLayout.version(keyBytes(binding(), key), Long.MAX_VALUE);
    }

    @Override
    public boolean lists(K key) {
        return row(key).exists();
    }

    /** Returns the lowest timestamp with which a write becomes a key's latest version. */
    public long latestFromMs(K key) {
        return versions(binding()).latestFromMs(keyBytes(binding(), key));
    }

    private Versions versions(Binding<K, V> binding) {
        return new Versions(binding.bytes(), supplier);
    }

    private byte[] keyBytes(Binding<K, V> binding, K key) {
        return binding.serdes().key(key).get();
    }

    private void checkTime(long timestamp) {
        if (timestamp < 0) {
            throw new IllegalArgumentException(
                    "store " + name() + ": a version cannot begin before the epoch: timestamp=" + timestamp);
        }
    }

    private void reportExpired(Binding<K, V> binding, long timestamp) {
        LOG.debug(
                "store={} version timestamp={} expired: streamTime={} historyRetentionMs={}",
                name(),
                timestamp,
                versions(binding).header().observedMs(),
                supplier.historyRetentionMs());
    }

    @Override
    public @Nullable VersionedRecord<V> delete(K key, long timestamp) {
        Binding<K, V> binding = binding();
        byte[] keyBytes = keyBytes(binding, key);
        checkTime(timestamp);
        Versions versions = versions(binding);
        if (!versions.takes(timestamp)) {
            reportExpired(binding, timestamp);
            return null;
        }
        long start = binding.meter().delete().start();
        Version held = versions.asOf(keyBytes, timestamp);
        Version before = watcher() == null ? null : versions.newest(keyBytes);
        long validTo = versions.put(keyBytes, null, timestamp);
        binding.meter().delete().stop(start);
        report(key, before, rowOf(binding.serdes(), keyBytes, null, validTo), timestamp);
        return record(binding, held);
    }

    @Override
    public @Nullable VersionedRecord<V> get(K key) {
        Binding<K, V> binding = binding();
        return record(binding, newest(binding, keyBytes(binding, key)));
    }

    @Override
    public @Nullable VersionedRecord<V> get(K key, long asOfTimestamp) {
        Binding<K, V> binding = binding();
        long start = binding.meter().get().start();
        Version found = versions(binding).asOf(keyBytes(binding, key), asOfTimestamp);
        binding.meter().get().stop(start);
        return record(binding, found);
    }

    @Override
    public VersionedRecordIterator<V> versions(K key, long fromMs, long toMs, boolean ascending) {
        Binding<K, V> binding = binding();
        List<Version> found = new ArrayList<>(versions(binding).between(keyBytes(binding, key), fromMs, toMs));
        if (!ascending) {
            Collections.reverse(found);
        }
        Iterator<Version> rest = found.iterator();
        return new VersionedRecordIterator<>() {
            @Override
            public boolean hasNext() {
                return rest.hasNext();
            }

            @Override
            public VersionedRecord<V> next() {
                return Objects.requireNonNull(record(binding, rest.next()), "value of a version");
            }

            @Override
            public void close() {
                // nothing to release
            }
        };
    }

    private @Nullable VersionedRecord<V> record(Binding<K, V> binding, @Nullable Version version) {
        V value = version == null ? null : binding.serdes().readValue(version.value());
        if (version == null || value == null) {
            return null;
        }
        Long validTo = version.validToMs();
        return validTo == null
                ? new VersionedRecord<>(value, version.timestampMs())
                : new VersionedRecord<>(value, version.timestampMs(), validTo);
    }

    @Override
    public boolean persistent() {
        return SuppliedStorage.isPersistent(spec, spec.supplier());
    }

    private VersionRow<K, V> rowOf(
            StoreSerdes<K, V> serdes, byte[] keyBytes, @Nullable Version version, long validToMs) {
        return version == null
                ? new VersionRow<>(serdes, keyBytes, null, -1, validToMs)
                : new VersionRow<>(serdes, keyBytes, version.value(), version.timestampMs(), validToMs);
    }
}
