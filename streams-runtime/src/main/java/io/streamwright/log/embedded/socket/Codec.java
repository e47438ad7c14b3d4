package io.streamwright.log.embedded.socket;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Serializes and deserializes one type in the requests and responses of the embedded log's socket protocol. */
record Codec<T>(BiConsumer<Encoder, T> writer, Function<Decoder, T> reader) {
    static final Codec<Boolean> BOOLEAN = new Codec<>((out, is) -> out.writeInt(is ? 1 : 0), in -> in.readInt() != 0);
    static final Codec<Integer> INT = new Codec<>(Encoder::writeInt, Decoder::readInt);
    static final Codec<Long> LONG = new Codec<>(Encoder::writeLong, Decoder::readLong);
    static final Codec<String> STRING = new Codec<>(Encoder::writeString, Decoder::readString);
    static final Codec<byte[]> BYTES = new Codec<>(Encoder::writeBytes, Decoder::readBytes);

    /** Returns a codec for a type with two fields, given each field's codec and accessor and the type's constructor. */
    static <T, A, B> Codec<T> of(
            Codec<A> first,
            Function<T, A> firstOf,
            Codec<B> second,
            Function<T, B> secondOf,
            BiFunction<A, B, T> create) {
        return new Codec<>(
                (out, value) -> {
                    first.write(out, firstOf.apply(value));
                    second.write(out, secondOf.apply(value));
                },
                in -> create.apply(first.read(in), second.read(in)));
    }

    static <K, V> Codec<Map.Entry<K, V>> pair(Codec<K> keys, Codec<V> values) {
        return of(keys, Map.Entry::getKey, values, Map.Entry::getValue, Map::entry);
    }

    static <K, V> Codec<Map<K, V>> map(Codec<K> keys, Codec<V> values) {
        return pair(keys, values).list().as(map -> List.copyOf(map.entrySet()), entries -> {
            Map<K, V> map = new LinkedHashMap<>();
            entries.forEach(entry -> map.put(entry.getKey(), entry.getValue()));
            return map;
        });
    }

    Codec<List<T>> list() {
        return new Codec<>(
                (out, values) -> {
                    out.writeInt(values.size());
                    values.forEach(value -> write(out, value));
                },
                in -> {
                    List<T> values = new ArrayList<>();
                    for (int left = in.readCount(); left > 0; left--) {
                        values.add(read(in));
                    }
                    return values;
                });
    }

    Codec<Set<T>> set() {
        return list().as(List::copyOf, LinkedHashSet::new);
    }

    Codec<Optional<T>> optional() {
        return list().as(
                        value -> value.stream().toList(),
                        values -> values.stream().findFirst());
    }

    /**
     * Returns a codec for another type, whose values {@code encode} converts to this codec's type and {@code decode}
     * converts back.
     */
    <U> Codec<U> as(Function<U, T> encode, Function<T, U> decode) {
        return new Codec<>((out, value) -> write(out, encode.apply(value)), in -> decode.apply(read(in)));
    }

    void write(Encoder out, T value) {
        writer.accept(out, value);
    }

    T read(Decoder in) {
        return reader.apply(in);
    }
}
