package io.streamwright.log.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.google.common.hash.Hashing;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/**
 * A stream record that has waited in a store, as for a grace period, and can continue from there after a failure.
 *
 * @param id tells it from equal records
 * @param source an input of its task, which is the record's own if there is an offset; null while that is unknown
 * @param offset -1 if the store has not kept it
 */
public record HeldRecord(String store, String id, @Nullable TopicPartition source, long offset) {
    /** The header that shows the task's handlers such a record. It becomes {@link DeadLetterHeaders#HELD}. */
    public static final String MARK = "__streamwright.held";

    /** Describes a record by its key in its store. */
    public static HeldRecord at(String store, byte[] place, @Nullable TopicPartition source, long offset) {
        return new HeldRecord(
                store, Hashing.farmHashFingerprint64().hashBytes(place).toString(), source, offset);
    }

    /** Returns a copy of the record's headers with the mark. */
    public Header[] mark(Header[] headers) {
        return mark(
                headers, Hashing.farmHashFingerprint64().hashString(id, UTF_8).asLong());
    }

    /** As {@link #mark(Header[])}, with the path at which the record's derivation starts. A replay keeps that, but not the id. */
    public Header[] mark(Header[] headers, long path) {
        return new RecordHeaders(headers)
                .add(MARK, (path + " " + toText()).getBytes(UTF_8))
                .toArray();
    }

    /** Returns the record that some headers are marked with. */
    public static Optional<HeldRecord> markedIn(Header[] headers) {
        return fieldsOfMark(headers).map(fields -> parse(fields.getLast()));
    }

    /** Returns the path that some headers are marked with. */
    public static Optional<Long> pathIn(Header[] headers) {
        return fieldsOfMark(headers).map(fields -> Long.valueOf(fields.getFirst()));
    }

    private static Optional<List<String>> fieldsOfMark(Header[] headers) {
        return Optional.ofNullable(new RecordHeaders(headers).lastHeader(MARK))
                .map(mark -> Splitter.on(' ').limit(2).splitToList(new String(mark.value(), UTF_8)));
    }

    public String toText() {
        return store + " " + id
                + (source == null ? "" : " " + source.topic() + " " + source.partition() + " " + offset);
    }

    public static HeldRecord parse(String text) {
        List<String> fields = Splitter.on(' ').splitToList(text);
        return fields.size() == 2
                ? new HeldRecord(fields.get(0), fields.get(1), null, -1)
                : new HeldRecord(
                        fields.get(0),
                        fields.get(1),
                        new TopicPartition(fields.get(2), Integer.parseInt(fields.get(3))),
                        Long.parseLong(fields.get(4)));
    }
}
