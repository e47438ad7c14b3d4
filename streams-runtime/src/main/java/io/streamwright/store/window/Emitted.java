package io.streamwright.store.window;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.ByteArrayDataInput;
import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import io.streamwright.log.LogRecord;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * How far the final results of a window or session store have been emitted.
 *
 * <p>It is an entry of the store, and is logged in a header of a changelog record of its own. To Kafka Streams and
 * earlier releases, which ignore the header, that record is a window of a reserved key at time 0. It has an empty value
 * once such a window has expired, so that they skip it and compaction keeps it. Until then it is a tombstone.
 *
 * <p>In bytes: the time (8), the number of entries (4), and each name as by {@code writeUTF} with its value (8).
 *
 * @param timeMs the aggregation's stream time at the last emission; -1 before the first
 * @param progress the named numbers of the operators that emit
 */
public record Emitted(long timeMs, Map<String, Long> progress) {
    /** The reserved store key. It sorts after all windows and after {@link WindowHeader#KEY}. */
    public static final Bytes KEY = Bytes.wrap(new byte[] {(byte) 0xFF, 0});

    /** The name of the changelog header, which comes first in its record. */
    public static final String HEADER = "streamwright.emitted";

    private static final Emitted NOTHING = new Emitted(-1, Map.of());
    private static final byte[] RECORD_KEY = ("\0" + HEADER).getBytes(UTF_8);

    public Emitted {
        progress = Map.copyOf(progress);
    }

    /** Deserializes the store's entry, which is null before the first emission. */
    public static Emitted of(byte @Nullable [] stored) {
        if (stored == null) {
            return NOTHING;
        }
        ByteArrayDataInput in = ByteStreams.newDataInput(stored);
        long timeMs = in.readLong();
        Map<String, Long> progress = new HashMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            progress.put(in.readUTF(), in.readLong());
        }
        return new Emitted(timeMs, progress);
    }

    public byte[] toBytes() {
        ByteArrayDataOutput out = ByteStreams.newDataOutput();
        out.writeLong(timeMs);
        out.writeInt(progress.size());
        new TreeMap<>(progress).forEach((name, value) -> {
            out.writeUTF(name);
            out.writeLong(value);
        });
        return out.toByteArray();
    }

    /** Returns a copy that accounts for another emission. */
    public Emitted with(long streamTimeMs, Map<String, Long> changed) {
        Map<String, Long> all = new HashMap<>(progress);
        all.putAll(changed);
        return new Emitted(Math.max(timeMs, streamTimeMs), all);
    }

    public static byte[] changelogKey(KeyForm form) {
        return form.lowest(RECORD_KEY, 0);
    }

    /** Returns the store's entry in a changelog record; null if the record is that of a window. */
    public static byte @Nullable [] entryIn(LogRecord record, KeyForm form) {
        Header[] headers = record.headers();
        // A row's headers come from users' records, so the name alone proves nothing.
        return headers.length > 0 && headers[0].key().equals(HEADER) && Arrays.equals(record.key(), changelogKey(form))
                ? headers[0].value()
                : null;
    }
}
