package io.streamwright.store;

import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import io.streamwright.bytes.FieldBytes;
import io.streamwright.kstream.Window;
import io.streamwright.processor.api.RecordMetadata;
import io.streamwright.store.spill.SpilledEntries;
import io.streamwright.topology.HeldUpdate;
import io.streamwright.topology.SourceRecord;
import io.streamwright.topology.StoredRow;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Writes a table's updates to a temporary database, and reads them back. What has no serialized form stays on the heap, once for all
 * updates that share it: serdes, the input record that handlers are shown, or an aggregate that is not written yet.
 *
 * <p>Confined to the task's thread.
 */
final class SpilledUpdates<K, V> {
    private static final Tag[] TAGS = Tag.values();

    final SpilledEntries entries;

    private final List<Object> objects = new ArrayList<>();
    private final Map<Object, Integer> sharedNumbers = new HashMap<>();

    SpilledUpdates(SpilledEntries entries) {
        this.entries = entries;
    }

    void write(SpilledEntries.Writer writer, Bytes key, HeldUpdate<K, V> update) {
        ByteArrayDataOutput out = ByteStreams.newDataOutput();
        write(out, update.before().withoutObject());
        write(out, update.after().withoutObject());
        write(out, update.window());
        out.writeLong(update.timestamp());
        write(out, update.headers());
        write(out, update.origin());
        byte[] content = out.toByteArray();
        writer.add(key, content.length).put(content);
    }

    @SuppressWarnings("unchecked") // they are the parts that were written
    HeldUpdate<K, V> read(SpilledEntries.Entry entry) {
        ByteBuffer in = entry.content();
        return new HeldUpdate<>(
                (StoredRow<K, V>) readRequired(in),
                (StoredRow<K, V>) readRequired(in),
                (Window) read(in),
                in.getLong(),
                (Headers) read(in),
                (RecordMetadata) read(in));
    }

    private void write(ByteArrayDataOutput out, @Nullable Object part) {
        switch (part) {
            case null -> Tag.NULL.write(out);
            case Row<?, ?> row -> {
                Tag.ROW.write(out);
                write(out, row.serdes());
                FieldBytes.write(out, row.id());
                FieldBytes.write(out, row.stored());
                FieldBytes.write(out, row.headersOfDeletion());
            }
            case Row.InWindow<?, ?> row -> {
                Tag.ROW_IN_WINDOW.write(out);
                write(out, row.row());
                write(out, row.window());
                FieldBytes.write(out, row.id());
            }
            case VersionRow<?, ?> row -> {
                Tag.VERSION.write(out);
                write(out, row.serdes());
                FieldBytes.write(out, row.id());
                FieldBytes.write(out, row.serializedValue());
                out.writeLong(row.timestamp());
                out.writeLong(row.validToMs());
            }
            case Window window
            when UpdatePacker.WINDOWS.contains(window.getClass()) -> {
                Tag.WINDOW.write(out);
                out.writeInt(UpdatePacker.WINDOWS.indexOf(window.getClass()));
                out.writeLong(window.start());
                out.writeLong(window.end());
            }
            case Headers headers -> {
                Tag.HEADERS.write(out);
                FieldBytes.write(out, headers.toArray());
            }
            case SourceRecord origin -> {
                Tag.SOURCE_RECORD.write(out);
                write(out, origin.source());
                out.writeLong(origin.offset());
            }
            default -> {
                Tag.OBJECT.write(out);
                // Comparing rows would call the user's code.
                out.writeInt(part instanceof StoredRow ? keep(part) : sharedNumbers.computeIfAbsent(part, this::keep));
            }
        }
    }

    private int keep(Object part) {
        objects.add(part);
        return objects.size() - 1;
    }

    private Object readRequired(ByteBuffer in) {
        return Objects.requireNonNull(read(in));
    }

    private @Nullable Object read(ByteBuffer in) {
        return switch (TAGS[in.get()]) {
            case NULL -> null;
            case ROW ->
                new Row<>(
                        (StoreSerdes<?, ?>) readRequired(in),
                        Bytes.wrap(FieldBytes.readRequired(in)),
                        FieldBytes.readBytes(in),
                        FieldBytes.readHeaders(in));
            case ROW_IN_WINDOW ->
                new Row.InWindow<>(
                        (Row<?, ?>) readRequired(in), (Window) readRequired(in), FieldBytes.readRequired(in));
            case VERSION ->
                new VersionRow<>(
                        (StoreSerdes<?, ?>) readRequired(in),
                        FieldBytes.readRequired(in),
                        FieldBytes.readBytes(in),
                        in.getLong(),
                        in.getLong());
            case WINDOW -> UpdatePacker.window(in.getInt(), in.getLong(), in.getLong());
            case HEADERS -> new RecordHeaders(FieldBytes.readHeaders(in));
            case SOURCE_RECORD -> new SourceRecord((TopicPartition) readRequired(in), in.getLong());
            case OBJECT -> objects.get(in.getInt());
        };
    }

    private enum Tag {
        NULL,
        ROW,
        ROW_IN_WINDOW,
        VERSION,
        WINDOW,
        HEADERS,
        SOURCE_RECORD,
        OBJECT;

        @SuppressWarnings("EnumOrdinal") // only this process reads it
        void write(ByteArrayDataOutput out) {
            out.writeByte(ordinal());
        }
    }
}
