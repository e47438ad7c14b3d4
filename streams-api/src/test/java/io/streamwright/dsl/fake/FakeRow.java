package io.streamwright.dsl.fake;

import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.topology.StoredRow;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.apache.kafka.common.serialization.Serde;

/** A row of a fake store; {@code stored} is null if it is absent. */
record FakeRow<K, V>(Object identity, K key, ValueAndTimestamp<byte[]> stored, Serde<V> serde)
        implements StoredRow<K, V> {
    static <K, V> FakeRow<K, V> of(Object id, K key, ValueAndTimestamp<V> row, Serde<V> serde) {
        return new FakeRow<>(
                id,
                key,
                row == null
                        ? null
                        : ValueAndTimestamp.make(serde.serializer().serialize("", row.value()), row.timestamp()),
                serde);
    }

    @Override
    public byte[] id() {
        return identity.toString().getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public int idHash() {
        return Arrays.hashCode(id());
    }

    @Override
    public boolean exists() {
        return stored != null;
    }

    @Override
    public ValueAndTimestamp<V> read() {
        return exists()
                ? ValueAndTimestamp.make(serde.deserializer().deserialize("", stored.value()), stored.timestamp())
                : null;
    }
}
