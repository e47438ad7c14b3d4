package io.streamwright.rows;

import java.util.Arrays;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.Serializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A key that a serializer has just written, for comparison with former keys.
 *
 * <p><b>Rule: only the serializer can prove that two keys are one.</b> Neither {@code equals} nor the look of the bytes does. So a
 * former key of the same type is written again. A key with another version of the schema would register that version, so there
 * the proof is the schema's name, and its own encoding behind the prefix.
 *
 * <p>Confined to the serializer's thread.
 */
public final class WrittenKey {
    private static final Logger LOG = LoggerFactory.getLogger(WrittenKey.class);

    private final Object key;
    private final byte[] bytes;
    private final KeyType type;
    private final StoredSerde<Object> writer;
    private final BooleanSupplier isLossy;

    /** With {@code isLossy}, a key that was read may not be the one that was stored, and proves nothing. */
    @SuppressWarnings("unchecked") // it gets only keys of the type that it has just written
    public WrittenKey(
            Object key,
            byte[] bytes,
            Serializer<?> serializer,
            String topic,
            boolean hasHeaders,
            BooleanSupplier isLossy) {
        this.isLossy = isLossy;
        this.key = key;
        this.bytes = bytes.clone();
        this.type = KeyType.of(key);
        this.writer =
                new StoredSerde<>(new Serdes.WrapperSerde<>((Serializer<Object>) serializer, null), topic, hasHeaders);
    }

    public KeyType type() {
        return type;
    }

    /** Returns whether the serializer writes the key as it just did. Otherwise, other bytes show no change. */
    public boolean isRepeatable() {
        return write(key).filter(again -> Arrays.equals(again, bytes)).isPresent();
    }

    /** Returns whether another key stands for the same row. Its content decides only if the serializer cannot be asked. */
    public boolean isSameAs(Object other) {
        return write(other)
                .map(written -> Arrays.equals(written, bytes))
                .orElseGet(() -> type.hasNameOf(KeyType.of(other)) && ObjectFields.haveSameContent(key, other));
    }

    /** Tells whether this key's id replaces the other one of a stored key, which is empty if it cannot be read. */
    public Evidence replacesIdOf(Optional<?> former) {
        return former.map(read -> replacesIdOf(KeyType.of(read), () -> former)).orElse(Evidence.SUSPICION);
    }

    /** Like {@link #replacesIdOf(Optional)}, for a key whose type is known without reading it. */
    public Evidence replacesIdOf(KeyType formerType, Supplier<Optional<?>> former) {
        if (!type.resembles(formerType)) {
            return Evidence.NONE;
        }
        if (!type.equals(formerType)) {
            return type.hasNameOf(formerType) && KeySchema.followsPrefix(key, bytes)
                    ? Evidence.PROOF
                    : Evidence.SUSPICION;
        }
        Evidence ifRewritten = isLossy.getAsBoolean() ? Evidence.SUSPICION : Evidence.PROOF;
        return former.get()
                .flatMap(this::write)
                .map(now -> RegistryPrefix.of(now).equals(RegistryPrefix.of(bytes)) ? ifRewritten : Evidence.NONE)
                .orElse(Evidence.SUSPICION);
    }

    /** Returns empty for a key of another type, or if the serializer fails. */
    private Optional<byte[]> write(Object other) {
        try {
            return type.equals(KeyType.of(other))
                    ? Optional.ofNullable(writer.write(other, new RecordHeaders()))
                    : Optional.empty();
        } catch (RuntimeException e) {
            LOG.debug("a key of {} cannot be written for comparison", writer.topic(), e);
            return Optional.empty();
        }
    }

    /** What is known of a change of keys, weakest first. */
    public enum Evidence {
        NONE,
        /** A correct application can look the same, so it gets a warning. */
        SUSPICION,
        /** Stored rows would not be found. */
        PROOF
    }
}
