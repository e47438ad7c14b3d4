package io.streamwright.store.committed;

import io.streamwright.KeyValue;
import java.util.Iterator;
import java.util.Objects;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/** Presents an iterator of entries as a {@link BytesIterator}. Confined to one thread. */
final class EntryCursor implements BytesIterator {
    private final Iterator<KeyValue<Bytes, byte[]>> rest;
    private final Runnable onClose;
    private @Nullable KeyValue<Bytes, byte[]> entry;

    EntryCursor(Iterator<KeyValue<Bytes, byte[]>> rest, Runnable onClose) {
        this.rest = rest;
        this.onClose = onClose;
        advance();
    }

    @Override
    public boolean isValid() {
        return entry != null;
    }

    @Override
    public Bytes key() {
        return Objects.requireNonNull(entry).key;
    }

    @Override
    public byte[] value() {
        return Objects.requireNonNull(entry).value;
    }

    @Override
    public void advance() {
        entry = rest.hasNext() ? rest.next() : null;
    }

    @Override
    public void close() {
        entry = null;
        onClose.run();
    }
}
